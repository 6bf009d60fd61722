import { classify, type EtcdSpec, type OperationKind } from "../../config";
import { stageOf } from "../../manifests";
import {
  type Action,
  hasTlsMembers,
  type KubeAction,
  lookAt,
  type Part,
  type Planning,
  type Update,
  type UpdateRequest,
} from "../action";
import { checkOwnership, checkPrerequisites, checkReplacement, demandAuthentication, refuseForeign } from "../checks";
import { type Cluster, FatalError, type Observation, pruneBundle, refuse, textsOf, wordsFor } from "../cluster";
import { planFirst } from "../operations/create";
import { planSize, sizePlanStep } from "../operations/resize";
import { dropSecrets, planFinal, syncMetadata } from "../tls";
import { memberStates, refuseUnhealthy } from "../walk";
import { mergeTrust, type Trust } from "../x509";
import { Execution } from "./execution";
import { operationsOf, settle } from "./order";
import { checkPods } from "./pods";
import { warnWithoutQuorum } from "./quorum";
import { demandQuota } from "./quota";

/** What comes before the second half of an update. Returns what the trust bundle will hold in the end, if that is known. */
export type FirstHalf = () => Promise<Trust | undefined>;

/** An update from its first check to its last. Returns what it is called. */
export async function wholeUpdate(update: Update, firstHalf: FirstHalf, renewed = false): Promise<OperationKind> {
  // Problems of the config alone come first.
  const { kind } = classify(update.previous, update.request.spec);
  const start = await update.do(admit, firstHalf);
  if (start === "planned") return update.do(checkPods).then(() => kind);
  await update.do(checkMembers);
  await update.do(syncMetadata);
  await settle(update, await firstHalf(), renewed);
  if (start !== "new") {
    await update.do(confirm);
    await update.do(dropSecrets);
  }
  await update.do(checkPods);
  return update.do(conclude, { kind, isNew: start === "new" });
}

/** Checks that the stack may update this workload. The result: whether there is one. If not, a preview has no more to plan. */
const admit: KubeAction<FirstHalf, "running" | "new" | "planned" | undefined> = {
  needsKubernetes: true,
  keepsState: true,

  async plan(planning) {
    const { cluster, request, previous } = planning;
    // Without the kinds and rights that are missing, nothing below can be asked.
    refuse(await checkPrerequisites(cluster, previous));
    const { observation } = await planning.live();
    const { workload } = observation;
    // With TLS, the preview of the first half has done so.
    if (!request.spec.tls) await warnWithoutQuorum(observation);
    if (!workload) return { ...(await planFirst(planning)), result: "planned" };
    refuse(checkOwnership(request.spec, request, workload, previous));
    refuse(checkReplacement(request.spec, workload, previous));
    return { result: "running" };
  },

  async run(running, firstHalf) {
    const { cluster, request, previous, journal } = running;
    if (await refuseForeign(cluster, request, previous)) return "running";
    const settleAs = async (spec: EtcdSpec): Promise<void> =>
      settle(new Execution(cluster.withSpec(spec), { ...request, spec }, undefined, journal), await firstHalf());
    for (const { resume } of operationsOf(cluster)) await resume?.(running, settleAs);
    return (await cluster.workload()) ? "running" : "new";
  },
};

/** Only in the preview, which Pulumi also runs right before each update. */
const checkMembers: Action = {
  keepsState: true,
  run: async () => {},

  async plan(planning) {
    const { cluster, previous } = planning;
    const { observation } = await planning.live();
    for (const { guard } of operationsOf(cluster)) refuse((await guard?.(planning)) ?? []);
    await demandAuthentication(observation.cluster, observation.pods);
    await demandQuota(observation, cluster.spec, previous);
    return {};
  },
};

/** Only when every member runs with the newest revision of the trust bundle, the earlier ones go. */
const confirm: Action = {
  plan: async () => ({}),

  async run({ cluster, request }) {
    await demandSettled(cluster, request);
    if (request.spec.tls) await pruneBundle(cluster);
  },
};

const conclude: Action<{ kind: OperationKind; isNew: boolean }, OperationKind> = {
  async plan(planning, { kind }) {
    const { cluster, previous } = planning;
    await demandHealth(planning);
    for (const { remarks } of operationsOf(cluster)) if (remarks) planning.add(await remarks(planning));
    if (!planning.shown.some((part) => part.steps?.length && part.kind !== "none")) return { result: kind };
    if (losesUnknownTls((await planning.live()).observation, cluster.spec, previous))
      return { notes: [unknownTls(cluster.spec)], place: "first", result: "remove" };
    return { result: kind === "none" ? kindOf(planning.parts) : kind };
  },

  async run({ journal, request: { spec, planned = "none" } }, { kind: changed, isNew }) {
    const kind = changed === "none" ? planned : changed;
    const pause = spec.tls?.pauseCAChange ? ", which pauses changes of the CA" : "";
    if (!isNew) journal.condition("UpdateDatabase", `every member matches the spec${pause}`);
    journal.succeeded(kind);
    return kind;
  },
};

/** These go before all others, the gravest first. */
const KINDS: OperationKind[] = ["restore", "scale", "replace", "template"];

/** For an unchanged config: an interrupted update has left something, or somebody has changed the cluster. */
function kindOf(parts: readonly Part[]): OperationKind {
  const kinds: OperationKind[] = parts.flatMap(({ kind = "none" }) => (kind === "none" ? [] : [kind]));
  return KINDS.find((kind) => kinds.includes(kind)) ?? kinds[0] ?? "template";
}

/** Throws `Refusal` if the plan needs healthy members, and neither finds nor makes them so. */
async function demandHealth(planning: Planning): Promise<void> {
  const needing = planning.parts.filter(({ health }) => health);
  if (needing.length === 0 || planning.parts.some(({ mends }) => mends)) return;
  const restart = needing.find(({ health }) => health?.restarts);
  const earlier = needing.slice(0, restart && needing.indexOf(restart)).map(({ health }) => health!);
  const { observation, bundle } = await planning.live();
  // The update adds CAs to the trust bundle first. Members may serve certificates of these already.
  const pem = mergeTrust(bundle, restart && (restart.before.bundle ?? bundle))?.pem;
  const cluster = pem === undefined ? observation.cluster : observation.cluster.trusting(pem);
  const leaving = restart ? undefined : earlier.flatMap((health) => health.leaving ?? []);
  const tolerated = earlier.flatMap((health) => health.disarms ?? []);
  await refuseUnhealthy(cluster, leaving, tolerated);
  if (restart) planning.add({ warnings: waitsInVain(observation, planning.parts) });
}

/** One member that is down passes the check above, because its restart may mend it. */
function waitsInVain({ cluster, pods }: Observation, parts: readonly Part[]): string[] {
  const steps = parts.flatMap((part) => part.steps ?? []);
  return pods
    .filter(({ name, ready, trouble }) => !ready && trouble && !steps.some(({ member }) => member === name))
    .map(
      ({ name, trouble }) =>
        `${name} is down (${trouble}), and no other member restarts until it is back. See ${wordsFor(cluster.spec).recovery}`,
    );
}

/**
 * Whether the update would remove TLS that neither config nor state know, because they are older than the cluster (a
 * backup, an old commit).
 */
function losesUnknownTls(observation: Observation, spec: EtcdSpec, previous: EtcdSpec | undefined): boolean {
  // If a change that adds TLS was interrupted and is reverted, only some members have it.
  const all = observation.pods.every(({ annotations }) => stageOf(annotations)?.peer === "tls");
  return !spec.tls && !previous?.tls && hasTlsMembers(observation) && all;
}

function unknownTls({ namespace, name }: EtcdSpec): string {
  return `the members of ${namespace}/${name} run TLS, which neither this config nor the stack's state has: the update removes it. If config or state are older than the cluster, set etcd:tls as in the running cluster`;
}

/**
 * Throws if steps are left: somebody may have changed the workload or the members during the last pass. A member whose
 * pod somebody else has just removed is awaited: it comes back from the new template.
 */
async function demandSettled(cluster: Cluster, request: UpdateRequest): Promise<void> {
  const left = await cluster.wait("ETCD_MEMBER_NOT_READY", "every member to be back after the last step", async () => {
    const state = await lookAt(cluster, request);
    const { observation } = state;
    const { steps } = planFinal(request, state).plan;
    const lines = textsOf([...steps, ...planSize(observation, request.spec).steps.map(sizePlanStep)]);
    const down = memberStates(observation.cluster.spec, observation).find(({ ready }) => !ready);
    return lines.length > 0 && down ? `${down.name} is not ready` : { done: lines };
  });
  if (left.length > 0)
    throw new FatalError(
      "ETCD_CHANGED_EXTERNALLY",
      `the update has ended, but these steps are left: ${left.join("; ")}. Run the update again`,
    );
}
