import {
  amountProblems,
  type CodedProblem,
  caProblems,
  type EtcdSpec,
  jsonSize,
  ledgerName,
  ownIssuerOf,
  same,
  trustBundleName,
  withoutCode,
} from "../../config";
import { finalStage, type KubeObject, objectKey, renderIssuer, renderWorkload, sizeProblems } from "../../manifests";
import { type Cluster, copyingWorkload, isOnKubernetes, type KubeCluster, refuse } from "../cluster";
import { EVERY_REQUEST, readLedger, requestOf } from "../requests";
import { objectsOf } from "./existing-objects";

/** No object of a smaller spec comes near a limit, which spares most previews the rendering. */
const SMALL_SPEC = 8192;

const LEDGER_SPARE = 64 * 1024;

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

interface Subject<Of extends Cluster> {
  cluster: Of;
  previous?: EtcdSpec | undefined;
}

/** Throws `Refusal` for `limitProblems`. Without `previous`, a workload is assumed to have this config already. */
export async function checkLimits({ cluster, previous }: Subject<Cluster>): Promise<void> {
  const workload = isOnKubernetes(cluster) ? await cluster.workload() : undefined;
  if (previous || !workload) refuse(limitProblems(cluster.spec, previous, copyingWorkload(workload)));
}

/** For a new cluster on hosts, whose plan has no step that changes the trust bundle. */
export async function checkFirstCas(
  { cluster }: Subject<Cluster>,
  { presence }: { presence: { start: string } },
): Promise<void> {
  const pems = cluster.spec.tls?.trustedCAs.flatMap((ca) => ("pem" in ca ? ca.pem : [])) ?? [];
  if (presence.start === "bootstrap") refuse(caProblems(pems.join("")).map(withoutCode));
}

/** Throws `Refusal` if the ledger has no room for the update's requests and deleted users. */
export async function checkLedgerSize({ cluster, previous }: Subject<KubeCluster>): Promise<void> {
  const { spec } = cluster;
  const [now, before] = [recordedOf(spec, previous), previous && recordedOf(previous, previous)];
  if (same(now, before) || now.flat().length === 0) return;
  // The ledger is indented, and also has the progress of operations.
  const text = JSON.stringify([await readLedger(cluster, undefined), now], undefined, 2) + " ".repeat(LEDGER_SPARE);
  const ledger = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: ledgerName(spec) }, data: { text } };
  const fix = "Shorten the values of one-time requests, or remove old entries from that ConfigMap";
  refuse(sizeProblems(ledger, { key: "name", fix }));
}

/** What an update may add to the ledger. A restore stores its request three times. */
function recordedOf(spec: EtcdSpec, previous: EtcdSpec | undefined): unknown[][] {
  const requests = EVERY_REQUEST.flatMap((kind) => requestOf(spec, kind) ?? []);
  const kept = new Set(spec.auth?.users?.map(({ name }) => name));
  const deleted = previous?.auth?.users?.flatMap(({ name }) => (kept.has(name) ? [] : name)) ?? [];
  return [requests, requests, requests, deleted];
}
