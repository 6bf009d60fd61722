import { classify, type EtcdSpec, keyName, type OperationKind, terms } from "../../config";
import { stageOf } from "../../manifests";
import { type Action, hasTlsMembers, type KubeAction, lookAt, type Part, type UpdateRequest } from "../action";
import { ownIssuedSecrets } from "../certificates";
import { refuseForeign } from "../checks";
import { type Cluster, FatalError, isOnKubernetes, type Observation, unshared } from "../cluster";
import { planNewCluster } from "../operations/create";
import { resumeMigration } from "../operations/migrate";
import { planSize, sizePlanStep } from "../operations/resize";
import { displayText } from "../plan";
import { memberStates } from "../restarts";
import { awaitAddedPodObjects } from "../scheduling";
import { dropSecrets, planFinal, syncMetadata } from "../tls";
import { noteStaleTokens } from "../users";
import type { Trust } from "../x509";
import { useUpAcceptance } from "./acceptance";
import { Execution } from "./execution";
import { tidyUp, withoutLateStamps } from "./late-changes";
import { afterCertificates } from "./order";
import { readAheadOfCertificates } from "./read-ahead";
import { relabelKeptObjects } from "./relabel";
import { restartForTokens, type TokenWork } from "./tokens";

/** Runs before the second half of an update. Returns the final trust bundle, if known. */
export type FirstHalf = () => Promise<Trust | undefined>;

interface Halves {
  firstHalf: FirstHalf;
  /** Whether any certificate that does not come from cert-manager has changed. */
  renewed?: boolean | undefined;
  /** The token work that `check` planned. Not set in a preview. */
  tokens?: TokenWork | undefined;
}

/** An update from its first check to its last. The result is the kind of operation. */
export const wholeUpdate: Action<Halves, OperationKind> = {
  sharesReads: true,
  readOnly: "plan",

  async plan(planning, { firstHalf, renewed }) {
    const { cluster, previous } = planning;
    // Report problems in the config itself first.
    const { kind } = classify(previous, cluster.spec);
    await planning.check("before second half");
    if ((await planning.do(admit, firstHalf)) === "new") {
      await planning.check("new cluster planned");
      return { result: kind };
    }
    await planning.check("second half begins");
    await planning.do(syncMetadata);
    await afterCertificates(planning, await firstHalf(), renewed);
    await planning.do(dropSecrets);
    await planning.check("second half planned");
    if (!planning.shown.some((part) => part.steps?.length && part.kind !== "none")) return { result: kind };
    if (losesUnknownTls((await planning.live()).observation, cluster.spec, previous))
      return { notes: [unknownTls(cluster.spec)], place: "first", result: "remove" };
    return { result: kind === "none" ? kindOf(planning.parts) : kind };
  },

  async run(running, { firstHalf, renewed, tokens }) {
    const { cluster, request, previous, journal } = running;
    const { spec, planned = "none" } = request;
    const { kind: changed } = classify(previous, spec);
    readAheadOfCertificates(cluster);
    await awaitAddedPodObjects(cluster, true);
    const start = await running.do(admit, firstHalf);
    await relabelKeptObjects(running);
    if (isOnKubernetes(cluster)) await noteStaleTokens(cluster, tokens?.hit);
    await running.do(syncMetadata);
    await afterCertificates(running, await firstHalf(), renewed);
    if (isOnKubernetes(cluster)) await ownIssuedSecrets(cluster);
    if (start !== "new") {
      await tidyUp(cluster, (await assertNoStepsLeft(cluster, request)).workload);
      running.forget();
      await running.do(dropSecrets);
      const pause = spec.tls?.pauseCAChange ? ", which pauses CA rotations" : "";
      journal.condition("UpdateDatabase", `every member matches the spec${pause}`);
    }
    if (tokens) await running.do(restartForTokens, tokens);
    await useUpAcceptance(running);
    const kind = changed === "none" ? planned : changed;
    journal.succeeded(kind);
    return kind;
  },
};

/** Returns whether the workload exists. If not, a preview has no more to plan. An update checks its owner again. */
const admit: KubeAction<FirstHalf, "running" | "new" | undefined> = {
  needsKubernetes: true,
  keepsState: true,
  sharesReads: true,
  readOnly: "skip",

  async plan(planning) {
    const { workload } = (await planning.live()).observation;
    return workload ? { result: "running" } : { ...(await planNewCluster(planning)), result: "new" };
  },

  async run(running, firstHalf) {
    const { cluster, request, previous, journal } = running;
    if (await refuseForeign(cluster, request, previous)) return "running";
    const settleAs = async (spec: EtcdSpec): Promise<void> =>
      afterCertificates(
        new Execution(cluster.withSpec(spec), { ...request, spec }, undefined, journal),
        await firstHalf(),
      );
    await unshared(cluster.ports, () => resumeMigration(running, settleAs));
    return (await cluster.workload()) ? "running" : "new";
  },
};

/** These kinds take precedence over all others, most serious first. */
const KINDS: OperationKind[] = ["restore", "scale", "replace", "template"];

/** Names the operation for an unchanged config, where the work comes from an interrupted update or an outside change. */
function kindOf(parts: readonly Part[]): OperationKind {
  const kinds: OperationKind[] = parts.flatMap(({ kind = "none" }) => (kind === "none" ? [] : [kind]));
  return KINDS.find((kind) => kinds.includes(kind)) ?? kinds[0] ?? "template";
}

/**
 * Whether the update would remove TLS that neither the config nor Pulumi's state knows about, because both are older
 * than the cluster (from a backup or an old commit).
 */
function losesUnknownTls(observation: Observation, spec: EtcdSpec, previous: EtcdSpec | undefined): boolean {
  // If adding TLS was interrupted and is being reverted, only some members have TLS.
  const all = observation.pods.every(({ annotations }) => stageOf(annotations)?.peer === "tls");
  return !spec.tls && !previous?.tls && hasTlsMembers(observation) && all;
}

function unknownTls({ namespace, name }: EtcdSpec): string {
  return `the members of ${namespace}/${name} run TLS, which neither this config nor ${terms().state} has: the update removes it. If config or state are older than the cluster, set ${keyName("tls")} as in the running cluster`;
}

/**
 * Throws if any steps are left: somebody may have changed the workload or the members during the last rolling restart.
 * If somebody has just deleted a member's pod, this waits for it, since it comes back with the new template.
 */
async function assertNoStepsLeft(cluster: Cluster, request: UpdateRequest): Promise<Observation> {
  const [left, last] = await cluster.wait(
    "ETCD_MEMBER_NOT_READY",
    "every member to be back after the last step",
    async () => {
      const state = withoutLateStamps(await lookAt(cluster, request));
      const { observation } = state;
      const { steps } = planFinal(request, state).plan;
      const lines = [...steps, ...planSize(observation, request.spec).steps.map(sizePlanStep)].map((step) =>
        displayText(step),
      );
      const down = memberStates(observation.cluster.spec, observation).find(({ ready }) => !ready);
      return lines.length > 0 && down ? `${down.name} is not ready` : { done: [lines, observation] as const };
    },
  );
  if (left.length > 0)
    throw new FatalError(
      "ETCD_CHANGED_EXTERNALLY",
      `the update has ended, but these steps are left: ${left.join("; ")}. Run the update again`,
    );
  return last;
}
