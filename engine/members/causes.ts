import { keyName } from "../../config";
import { VOLUME_PATH } from "../../manifests";
import { type Cluster, managersOf } from "../cluster";
import { withAdvice } from "../data";
import type { LivePod, LiveWorkload, StartFailure } from "../ports";

/** One line per reason why these pods are not ready, naming all members that share it. Definite failures come first. */
export function causeLines(cluster: Cluster, pods: LivePod[]): string[] {
  const sorted = pods.toSorted((a, b) => Number(!a.failure) - Number(!b.failure));
  // The kubelet words an image failure differently during a pull and between pulls, so group by revision.
  const groups = Map.groupBy(sorted, (pod) =>
    pod.failure?.kind === "image" ? pod.revision : withAdvice(cluster, pod),
  );
  return [...groups.values()].map((group) => {
    const cause = withAdvice(cluster, group[0]!, "");
    const names = group.map(({ name }) => name).join(", ");
    return `${names}: ${group.length > 1 ? "are" : "is"} not ready${cause && ` (${cause})`}`;
  });
}

function remedies(): Record<StartFailure["kind"], string> {
  return {
    image: `Correct ${keyName("image")} or ${keyName("version")}, or grant access with ${keyName("pod.imagePullSecrets")}`,
    memory: `Raise ${keyName("resources.limits.memory")}`,
    crash: `If the config is the cause, correct ${keyName("settings")}, ${keyName("extraArgs")} or ${keyName("extraEnv")}`,
    config: `Correct ${keyName("pod")} or ${keyName("extraEnv")}, or create what they name`,
    node: `Free up resources on the node, or correct ${keyName("resources.requests")} or ${keyName("pod")}`,
    volume: `Provide the volume, or correct ${keyName("pod.volumes")}`,
  };
}

/** Which config keys can fix a failure, as an imperative sentence. */
export function remedyFor({ spec }: Cluster, { kind, isSidecar, cause }: StartFailure): string {
  if (spec.hosts)
    return `If the config is the cause, correct ${keyName("binary")}, ${keyName("settings")}, ${keyName("extraArgs")} or ${keyName("extraEnv")}`;
  if (isSidecar) return `Correct ${keyName("pod.sidecars")}`;
  return kind === "crash" && cause.includes(VOLUME_PATH) && cause.includes("permission denied")
    ? `The volume belongs to another user. Choose an ${keyName("storage.class")} whose volumes honor fsGroup, or correct fsGroup in ${keyName("pod.securityContext")}`
    : remedies()[kind];
}

/** `remedyFor` the most informative failure, plus a note on any tools that have edited the containers. */
export function remedyAmong(cluster: Cluster, failures: StartFailure[], { kind, object }: LiveWorkload): string {
  const remedy = remedyFor(cluster, failures.find((each) => each.kind !== "crash") ?? failures[0]!);
  const editors = managersOf(object)
    .filter(({ manager }) => !manager.startsWith("pulumi") || manager.includes("kubectl"))
    .filter(({ fieldsV1 }) => fieldsV1["f:spec"]?.["f:template"]?.["f:spec"]?.["f:containers"])
    .map(({ manager }) => manager);
  if (editors.length === 0) return remedy;
  return `${remedy}. The containers in the ${kind} were also edited by ${editors.join(", ")}. What was added there stays until you remove it by hand, or set the same field in the config`;
}
