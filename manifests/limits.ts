import {
  amountProblems,
  type CodedProblem,
  type EtcdSpec,
  jsonSize,
  ownIssuerOf,
  trustBundleName,
  withoutCode,
} from "../config";
import { renderIssuer } from "./issuer";
import { objectKey } from "./object-names";
import { objectsOf } from "./objects";
import { sizeProblems } from "./size";
import { finalStage } from "./stages";
import type { KubeObject } from "./types";
import { renderWorkload } from "./workload";

/** No object of a smaller spec comes near a limit, which spares most previews the rendering. */
const SMALL_SPEC = 8192;

/**
 * What a config has too much of, and its objects that Kubernetes would not store. Only growth counts, so a cluster that
 * is beyond a limit keeps getting its updates. `copying`: see `sizeProblems`.
 */
export function limitProblems(spec: EtcdSpec, previous?: EtcdSpec, copying?: KubeObject): CodedProblem[] {
  const amounts = amountProblems(spec, previous).map(withoutCode);
  const { auth: _, claims: storage, ...others } = spec;
  const rendered = { ...others, storage, tls: spec.tls && { ...spec.tls, trustedCAs: [] } };
  if (amounts.length > 0 || spec.hosts || jsonSize(rendered) < SMALL_SPEC) return amounts;
  const [key] = Object.entries(rendered).reduce((a, b) => (jsonSize(b) > jsonSize(a) ? b : a));
  const problemsOf = (object: KubeObject): CodedProblem[] => sizeProblems(object, { key, fix: "Shorten it" }, copying);
  const large = allObjects(spec).filter((object) => problemsOf(object).length > 0);
  const before = large.length > 0 && previous ? allObjects(previous) : [];
  const sizes = new Map(before.map((object) => [objectKey(object), jsonSize(object)]));
  const grown = large.find((object) => jsonSize(object) > (sizes.get(objectKey(object)) ?? 0));
  return grown ? problemsOf(grown) : [];
}

function allObjects(spec: EtcdSpec): KubeObject[] {
  const others = objectsOf(spec).filter(({ kind }) => kind !== spec.workload.kind);
  const annotations = spec.tls?.trustBundle?.annotations;
  const bundle = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: trustBundleName(spec), annotations } };
  return [renderWorkload(spec, { stage: finalStage(spec) }), ...others, ...renderIssuer(ownIssuerOf(spec)), bundle];
}
