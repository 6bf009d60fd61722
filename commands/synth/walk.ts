import { isDeepStrictEqual } from "node:util";
import { ConfigError, claimTemplateMetadata, classify, type EtcdSpec, keyName } from "../../config";
import { allObjects, settledObjects } from "../../construct/objects";
import { outlineUpdate, type PlanStep } from "../../engine";
import { type KubeObject, objectKey, recordedClaimMetadata, withResets } from "../../manifests";

/** One directory written by `--walk`: all objects of the cluster, and the manual steps before and after applying them. */
export interface WalkStage {
  /** Such as `2-bridge`. */
  folder: string;
  before: PlanStep[];
  objects: KubeObject[];
  after: PlanStep[];
}

/** The CAs that members trust, PEM; absent if they are not known. */
export interface Cas {
  from: string | undefined;
  to: string | undefined;
}

/** The stages that lead from one config to another. */
export interface Walk {
  from: EtcdSpec;
  to: EtcdSpec;
  cas: Cas;
  stages: WalkStage[];
  /** The notes about consequences that a preview would print. */
  notes: string[];
}

/**
 * Plans the update of a running cluster. The last stage has the same objects as a cluster that is rendered from the new
 * config alone, apart from `withResets`. Throws `ConfigError` for changes that `pulumi preview` refuses, too.
 */
export async function planRestarts(from: EtcdSpec, to: EtcdSpec, cas: Cas): Promise<Walk> {
  const first = allObjects(from, settledObjects(from, cas.from));
  const settled = allObjects(to, settledObjects(to, cas.to));
  assertCas(from, to, cas);
  const outline = await outlineUpdate({ from, to, cas });
  const stages = outline.stages.map(({ objects, ...stage }) => ({
    ...stage,
    objects: allObjects(to, objects, false, to.tls ? to : from),
  }));
  const last = stages.at(-1)?.objects ?? first;
  if (JSON.stringify(last) !== JSON.stringify(settled))
    stages.push({ name: "settled", before: [], objects: settled, after: [] });
  const predecessorOf = (object: KubeObject) => first.find((each) => objectKey(each) === objectKey(object));
  const numbered = stages.map(({ name, objects, ...stage }, index) => ({
    folder: `${index + 1}-${name}`,
    objects: objects.map((object) => withResets(object, predecessorOf(object))),
    ...stage,
  }));
  return { from, to, cas, stages: numbered, notes: [...outline.notes, ...claimTemplateNotes(from, numbered)] };
}

/** YAML is rendered without the live workload, so it cannot keep the original volume claim template as an update does. */
function claimTemplateNotes(from: EtcdSpec, stages: WalkStage[]): string[] {
  const {
    name,
    namespace,
    workload: { kind },
  } = from;
  const differs = (object: KubeObject): boolean =>
    object.kind === kind && !isDeepStrictEqual(recordedClaimMetadata(object), claimTemplateMetadata(from));
  const stage = stages.find(({ objects }) => objects.some(differs));
  if (!stage) return [];
  return [
    `${keyName("commonMetadata")} changes the volume claim template, which Kubernetes does not allow in an existing ${kind}. Right before you apply ${stage.folder}, run \`kubectl -n ${namespace} delete ${kind.toLowerCase()} ${name} --cascade=orphan\`, which leaves the members running. Change the labels and annotations of the existing PersistentVolumeClaims yourself`,
  ];
}

/** Requires both sets of CAs if TLS is on before and after, because they decide whether the members restart. */
function assertCas(from: EtcdSpec, to: EtcdSpec, cas: Cas): void {
  const { issuerChanged } = classify(from, to);
  if (!from.tls || !to.tls || (cas.from !== undefined && cas.to !== undefined)) return;
  throw new ConfigError([
    {
      path: "etcd:tls",
      rule: "the steps depend on the CAs that members trust, which the config does not contain",
      fix: issuerChanged
        ? "Pass the CA of the new issuer with --ca, and the CA of the current issuer with --old-ca. If both are the same, pass it twice"
        : "Pass the issuer's CA with --ca",
    },
  ]);
}
