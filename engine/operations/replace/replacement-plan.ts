import { type CodedProblem, type EtcdSpec, keyName, peerUrl, withoutToken } from "../../../config";
import { PLAIN, peerScheme, stageOf } from "../../../manifests";
import type { Part } from "../../action";
import {
  comingPod,
  early,
  hasKubernetes,
  isOnKubernetes,
  namedOrdinal,
  type Observation,
  ordinalOf,
  Refusal,
  type Replacement,
  readReplacement,
  readSize,
  writeReplacement,
} from "../../cluster";
import { claimName, hasLostData, isUnwanted, nextStorage, readClaim } from "../../data";
import { createdAfter, memberAt, sourceIn } from "../../members";
import type { PlanStep, ReplacementStep } from "../../plan";
import { type Case, changeLedger, withCalledOff } from "../../requests";
import { readState, slotOf, withReplaced } from "./replacement";
import { membershipProblem, silentProblem, unhealthyProblem, volumeProblem } from "./replacement-problems";
import { probeFor } from "./replacement-proof";
import { proofStep, replacementPlanStep, replacementSteps } from "./replacement-steps";

/**
 * The replacements that are due: an interrupted one, and the one that the config requests. `asked`: the value of
 * `rollout.replace`, if it is due.
 */
export async function dueReplacements(
  observation: Observation,
  spec: EtcdSpec,
  asked: string | undefined,
): Promise<Replacement[]> {
  const { workload } = observation;
  if (!workload) return [];
  const begun = begunReplacement(observation, asked);
  const due = begun ? [await resumed(observation, spec, begun)] : dropped(observation);
  if (asked === undefined || asked === begun?.token) return due;
  return [...due, await replacementOf(observation, spec, asked)];
}

/** The StorageClass may have changed since a replacement began, or stopped working. */
async function resumed(observation: Observation, spec: EtcdSpec, begun: Replacement): Promise<Replacement> {
  const isNewValue = begun.token !== readReplacement(observation.workload!).replacing?.token;
  // The new member may already have the data of another source.
  if (isNewValue && sourceIn(begun.token) !== undefined) return replacementOf(observation, spec, begun.token);
  if (!hasKubernetes(observation)) return begun;
  const fresh = await replacementOf(observation, spec, begun.token);
  const { formerId, storage, proof } = fresh;
  const isUntouched = formerId !== undefined && formerId === begun.formerId;
  const claim = await readClaim(observation.cluster, namedOrdinal(spec, begun));
  // If the new member has broken too, a new value restarts the replacement instead of finishing it.
  if (isNewValue && isBroken(observation, begun)) return fresh;
  const isLeftOver = claim && isUnwanted(claim, nextStorage(observation.workload!, spec), begun.storage);
  const formerClaim = isLeftOver ? claim.metadata.uid : begun.formerClaim;
  return { ...begun, formerClaim, storage, proof: begun.proof ?? (isUntouched ? proof : undefined) };
}

/** Whether the member has joined before, and its process is now failing. */
function isBroken({ cluster, pods, members = [] }: Observation, replacement: Replacement): boolean {
  const ordinal = namedOrdinal(cluster.spec, replacement);
  const hasJoined = Boolean(memberAt(cluster, ordinal, members)?.clientUrls.length);
  return hasJoined && pods.some((pod) => pod.ordinal === ordinal && !pod.running && pod.trouble !== undefined);
}

/** A replacement that was interrupted during its volume probe and is not resumed. Skipped while the cluster is down. */
export function dropped({ workload, members }: Observation): Replacement[] {
  const { replacing } = readReplacement(workload!);
  return replacing?.proof && members ? [{ ...replacing, proof: "dropped" }] : [];
}

export async function replacementOf(observation: Observation, spec: EtcdSpec, token: string): Promise<Replacement> {
  const { cluster, members = [] } = observation;
  const formerId = memberAt(cluster, namedOrdinal(cluster.spec, { token }), members)?.id;
  const slot = slotOf(cluster.withSpec({ ...cluster.spec, storage: spec.storage }), { token });
  return { token, formerId, ...(await slot.describe(observation)) };
}

/**
 * The replacement that an earlier update began. Undefined if it was cancelled, which is possible until the old member is
 * removed.
 */
function begunReplacement(
  { cluster, workload, members }: Observation,
  asked: string | undefined,
): Replacement | undefined {
  const { replacing } = readReplacement(workload!);
  // Its host may have been removed from the config.
  if (!replacing || replacing.proof === "dropped" || namedOrdinal(cluster.spec, replacing) === undefined)
    return undefined;
  const isAsked = asked !== undefined && withoutToken(asked) === withoutToken(replacing.token);
  if (isAsked && replacing.reason === undefined) return { ...replacing, token: asked };
  const isRemoved = !replacing.proof && members !== undefined && !members.some(({ id }) => id === replacing.formerId);
  if (!isRemoved) return undefined;
  // Finishing a move to another StorageClass also satisfies a request to replace the same member.
  return isAsked ? { ...replacing, token: asked, reason: undefined } : replacing;
}

/** Clears the record of a cancelled replacement. Otherwise its member would still be counted after leaving the cluster. */
export async function forgetCalledOff(observation: Observation, asked: string | undefined): Promise<void> {
  const { workload, members, cluster } = observation;
  if (!workload || !members) return;
  const { replacing } = readReplacement(workload);
  if (!replacing || begunReplacement(observation, asked)) return;
  if (replacing.reason === undefined)
    await changeLedger(cluster, (ledger) => withCalledOff(ledger, { kind: "replace", value: replacing.token }));
  // Keep the record until the volume probe is removed.
  if (!replacing.proof) await writeReplacement(cluster.ports, workload, {});
}

/** Evaluates a value of `rollout.replace`. */
export function replacementCase(observation: Observation, spec: EtcdSpec, token: string): Case<CodedProblem> {
  const { workload, pods, members } = observation;
  const { replacing } = readReplacement(workload!);
  return {
    isBegun: replacing?.token === token && replacing.reason === undefined && replacing.proof !== "dropped",
    isCalledFor: observation.blamed !== undefined || hasLostData(pods.find(({ name }) => name === withoutToken(token))),
    async problem() {
      const replacement = await replacementOf(observation, spec, token);
      if (!members) return silentProblem(observation, replacement);
      return problemWith(observation, replacement);
    },
  };
}

async function problemWith(observation: Observation, replacement: Replacement): Promise<CodedProblem | undefined> {
  const found = membershipProblem(observation, replacement);
  if (found) return found;
  const ofVolume = hasKubernetes(observation) ? early(volumeProblem(observation, replacement)) : undefined;
  return (await unhealthyProblem(observation, replacement)) ?? ofVolume;
}

interface ReplacementPlan {
  steps: PlanStep[];
  notes: string[];
  warnings?: string[];
  /** The cluster afterwards. */
  after: Observation;
}

interface ReplacementsPlan extends Part {
  steps: PlanStep[];
  notes: string[];
  /** The ordinals of the members that start on a new volume. */
  started: number[];
}

/** Plans the replacements in order. Throws `Refusal` if one could lose the quorum or data, or is not possible. */
export async function planReplacements(before: Observation, replacements: Replacement[]): Promise<ReplacementsPlan> {
  const plan: ReplacementsPlan = { steps: [], notes: [], started: [] };
  let observation = before;
  for (const replacement of replacements) {
    const { steps, notes, warnings, after } = await planReplacement(observation, replacement);
    plan.warnings ??= warnings;
    plan.steps.push(...steps);
    plan.notes.push(...notes);
    if (steps.some(({ kind }) => kind === "start")) plan.started.push(namedOrdinal(before.cluster.spec, replacement));
    observation = after;
  }
  return { ...plan, after: { observation } };
}

async function planReplacement(observation: Observation, replacement: Replacement): Promise<ReplacementPlan> {
  const { cluster, workload, pods, leader, members, blamed } = observation;
  const proof = replacement.proof ? [proofStep(replacement)] : [];
  if (replacement.proof === "dropped") return { steps: proof, notes: [], after: await afterDrop(observation) };
  if (!members) throw new Refusal([silentProblem(observation, replacement)]);
  const steps = replacementSteps(await readState(cluster, replacement, { pods, members, leader, blamed }));
  if (steps.length === 0) return { steps: proof, notes: [], after: observation };
  const found = await problemWith(observation, replacement);
  if (found) throw new Refusal([found]);
  return {
    steps: [...proof, ...steps.map((step) => replacementPlanStep(step, cluster.spec, replacement))],
    warnings:
      replacement.proof && isOnKubernetes(cluster)
        ? await probeFor(cluster, workload!, replacement).warnings()
        : undefined,
    notes: notesFor(observation, replacement, steps),
    after: afterReplacement(observation, replacement),
  };
}

/** Recounts the members without the replacement record, which may have counted a member that is still joining. */
async function afterDrop(observation: Observation): Promise<Observation> {
  const { cluster, workload, pods, members } = observation;
  const size = await readSize(cluster.ports, cluster.spec, { ...workload!, annotations: {} }, members);
  const counted = pods.filter(({ ordinal }) => ordinal < size.members);
  return { ...observation, cluster: cluster.ofSize(size.members), size, pods: counted };
}

function notesFor({ cluster, pods }: Observation, replacement: Replacement, steps: ReplacementStep[]): string[] {
  const does = (kind: ReplacementStep["kind"]) => steps.some((step) => step.kind === kind);
  const member = withoutToken(replacement.token);
  const isHealthy = pods.some(({ name, ready }) => name === member && ready);
  const { spec } = cluster;
  const volume = spec.hosts
    ? `${spec.hosts.dataDir}/member on ${member}`
    : `PersistentVolumeClaim ${claimName(spec, namedOrdinal(spec, replacement))}`;
  return [
    ...(does("remove") && isHealthy && replacement.reason === undefined
      ? [
          `${member} is healthy, and is replaced because ${keyName("rollout.replace")} names it: until it has copied the data, the cluster tolerates one failure fewer`,
        ]
      : []),
    ...(does("delete-volume") && replacement.reason !== "new" ? [`${volume} is deleted, with the data on it`] : []),
  ];
}

/** The new member runs on the workload's current template, and is registered under the matching peer URL. */
function afterReplacement(observation: Observation, replacement: Replacement): Observation {
  const { workload, cluster, pods, members = [], leader } = observation;
  const ordinal = namedOrdinal(cluster.spec, replacement);
  const name = withoutToken(replacement.token);
  const scheme = peerScheme(stageOf(workload!.templateAnnotations) ?? PLAIN);
  const urls = { peerUrls: [peerUrl(cluster.spec, ordinal, scheme)], clientUrls: [] };
  const others = members.filter((member) => ordinalOf(cluster.spec, member) !== ordinal);
  const pod = { ...comingPod(cluster.spec, workload!, ordinal), ...createdAfter(pods) };
  const { leader: _, silence, blamed, ...rest } = observation;
  const isFurther = ordinal >= cluster.spec.replicas;
  return {
    ...rest,
    ...(leader !== undefined && leader !== name && { leader }),
    ...(isFurther && {
      cluster: withReplaced(cluster, replacement),
      size: { members: ordinal + 1, pods: workload!.replicas },
    }),
    members: [...others, { id: "", name, isLearner: false, ...urls }],
    pods: [...pods.filter((each) => each.ordinal !== ordinal), pod].sort((a, b) => a.ordinal - b.ordinal),
  };
}
