import { diffSpecs, type EtcdSpec, fixedProblems, type OperationKind } from "../../config";
import { Cluster, Journal, observe, type PlanStep, refuse, withLease } from "../cluster";
import {
  adoptionSteps,
  CLOSE_STEP,
  claimHosts,
  closeHosts,
  demandData,
  type HandedTls,
  type HostsClaim,
  handedProblems,
  hasLostMajority,
  hostsToClose,
  installLeaves,
  installMembers,
  installPlan,
  leafStep,
  leavesToInstall,
  memberTroubles,
  readStanding,
  removeUnused,
  restoreFiles,
  restoreStep,
  type Standing,
  withCas,
  writeFirstTls,
} from "../hosts";
import type { HostsPorts } from "../ports";
import { evaluateGate, NO_SPACE } from "../walk";
import type { Execution } from "./execution";
import { withPlan } from "./findings";
import { widen } from "./order";
import { demandQuota } from "./quota";
import { carryOutUpdate, type Outcome, type Preview, previewUpdate } from "./rollout";
import { checkHosts } from "./takeover";

/** An update of hosts. */
export interface HostsRequest extends HostsClaim, HandedTls {
  /** Name of the process that carries out the update; see `UpdateRequest`. */
  holder?: string;
}

/** The last update: its spec and CAs. */
export type EarlierHosts = Pick<HostsRequest, "spec" | "ca">;

export interface HostsPreview extends Preview {
  /** The members that are down or have no data, each with its reason. */
  drift: string[];
  /** Whether the update uses up the value of `discardData`. */
  discards: boolean;
}

type Planned = Omit<Preview, "plan">;

/** Note for a cluster with members that are not installed. These come first. */
const UNFINISHED = "other changes are planned when these members serve";

/** Throws `Refusal` if a fixed key has changed. No host is asked: a changed address may lead to any machine. */
export function demandSamePlace(spec: EtcdSpec, earlier: EarlierHosts | undefined): void {
  if (earlier) refuse(fixedProblems(diffSpecs(earlier.spec, spec)));
}

/**
 * Previews an update of hosts, without changing anything. Throws `Refusal`, or `HostError` if a host cannot be reached.
 */
export async function previewHosts(
  ports: HostsPorts,
  request: HostsRequest,
  earlier?: EarlierHosts,
): Promise<HostsPreview> {
  demandSamePlace(request.spec, earlier);
  refuse(await handedProblems(ports, request));
  const claim = { ...request, ...withCas(request) };
  return preview(ports, claim, earlier, () => planChanges(ports, request, earlier));
}

/** As `previewHosts`, if the update itself creates the certificates. The restarts are then not known yet. */
export async function previewHostsEarly(
  ports: HostsPorts,
  claim: HostsClaim,
  earlier?: EarlierHosts,
): Promise<HostsPreview> {
  const { spec } = claim;
  demandSamePlace(spec, earlier);
  return preview(ports, claim, earlier, async () => {
    await demandQuota(await observe(new Cluster(ports, spec)), spec);
    const text = "install the certificates that this update creates, and restart the members that need it";
    return {
      operation: "reissue",
      steps: [{ kind: "install-certificate", effect: "none", mayRestart: true, text }],
      notes: [],
    };
  });
}

/** All that needs no certificates. `changes`: plans the rest, for a cluster whose members are all installed. */
async function preview(
  ports: HostsPorts,
  claim: HostsClaim,
  earlier: EarlierHosts | undefined,
  changes: () => Promise<Planned>,
): Promise<HostsPreview> {
  const { spec } = claim;
  await ports.kube.ping();
  const taken = await checkHosts(ports, spec);
  const standing = await readStanding(ports, claim, earlier !== undefined);
  const { facts, start, discards } = standing;
  const drift = start === "found" ? [] : await memberTroubles(new Cluster(ports, spec), standing);
  const { steps, notes, warnings = [], ...others } = planWithoutMembers(spec, standing) ?? (await changes());
  const all = [...adoptionSteps(claim, facts), ...steps, ...closeSteps(spec, standing)];
  const planned = withPlan({ ...others, steps: all, notes: [...taken, ...notes], warnings: [...drift, ...warnings] });
  return { ...planned, drift, discards };
}

/** The plan if the members cannot be asked yet. */
function planWithoutMembers(spec: EtcdSpec, standing: Standing): Planned | undefined {
  const steps = installPlan(standing);
  const notes = steps.some(({ mayRestart }) => mayRestart) ? [UNFINISHED] : [];
  if (steps.length > 0) return { operation: "create", steps, notes };
  return hasLostMajority(spec, standing) ? { operation: "none", steps, notes: [] } : undefined;
}

async function planChanges(ports: HostsPorts, request: HostsRequest, earlier?: EarlierHosts): Promise<Planned> {
  const { spec } = withCas(request);
  const lost = await ports.hosts.lostFolders();
  const leaves = await leavesToInstall(new Cluster(ports, spec), request, lost);
  const rollout = { spec, owner: request.owner };
  const found = await previewUpdate(ports, rollout, earlier && withCas(earlier).spec, async (act) => {
    act.steps.push(...lost.flatMap(restoreStep));
    act.heals ||= lost.length > 0;
    const settled = spec.tls && (await widen(act));
    act.steps.push(...leaves.map(leafStep));
    return settled;
  });
  return { ...found, operation: operationOf(found.operation, leaves) };
}

/** New certificates of a trusted CA are not in the spec, so the comparison of specs does not find them. */
function operationOf(operation: OperationKind, leaves: string[]): OperationKind {
  return (operation === "none" || operation === "template") && leaves.length > 0 ? "reissue" : operation;
}

/** If members are installed, it is part of their steps. */
function closeSteps(spec: EtcdSpec, standing: Standing): PlanStep[] {
  return installPlan(standing).length === 0 && hostsToClose(spec, standing.facts, true).length > 0 ? [CLOSE_STEP] : [];
}

/**
 * Carries out an update of hosts: installs missing members, and updates running ones. Only one update runs at a time.
 */
export async function carryOutHosts(
  ports: HostsPorts,
  request: HostsRequest,
  earlier?: EarlierHosts,
): Promise<Outcome> {
  demandSamePlace(request.spec, earlier);
  // A certificate may have expired since the preview.
  refuse(await handedProblems(ports, request));
  // Before the Lease, which is a file on the first host.
  await checkHosts(ports, withCas(request).spec);
  await readStanding(ports, request, earlier !== undefined);
  return withLease(ports, request.spec, request.holder, (guarded) => carryOutAlone(guarded, request, earlier));
}

async function carryOutAlone(ports: HostsPorts, request: HostsRequest, earlier?: EarlierHosts): Promise<Outcome> {
  const { spec } = withCas(request);
  const cluster = new Cluster(ports, spec);
  const journal = new Journal(ports, spec);
  // Another update may have run meanwhile.
  const standing = await readStanding(ports, request, earlier !== undefined);
  const previous = earlier && standing.start === "continue" ? withCas(earlier).spec : undefined;
  await prepareHosts(ports, request, standing, previous, journal);
  let leaves: string[] = [];
  const firstHalf = async (act: Execution) => {
    const settled = spec.tls && (await widen(act));
    leaves = await installLeaves(cluster, request, journal);
    return settled;
  };
  const outcome = await carryOutUpdate(ports, { spec, owner: request.owner }, previous, firstHalf, journal);
  await removeUnused(cluster);
  await finish(ports, spec, standing);
  for (const step of closeSteps(spec, standing)) journal.note(step, "", "UpdateDatabase");
  return { ...outcome, ...journal.record(), operation: operationOf(outcome.operation, leaves) };
}

/** Gives every host its files, and starts the members that are not installed. */
async function prepareHosts(
  ports: HostsPorts,
  request: HostsRequest,
  standing: Standing,
  previous: EtcdSpec | undefined,
  journal: Journal,
): Promise<void> {
  const { hosts } = ports;
  const { facts, start, isKnown } = standing;
  const { spec } = withCas(request);
  const cluster = new Cluster(ports, spec);
  await claimHosts(hosts, request, facts);
  for (const step of adoptionSteps(request, facts)) journal.note(step, "", "UpdateDatabase");
  if (start === "continue") await closeHosts(hosts, spec, hostsToClose(spec, facts, isKnown));
  const writeTls = () => writeFirstTls(cluster, request);
  await installMembers(cluster, hosts, standing, { owner: request.owner, running: previous ?? spec, writeTls });
  await restoreFiles(hosts, journal);
  const steps = installPlan(standing);
  if (start !== "found" && (steps.length > 0 || hasLostMajority(spec, standing))) demandData(spec, standing);
  if (steps.length > 0) {
    await awaitMembers((await observe(cluster)).cluster);
    for (const step of steps) journal.note(step, "", "UpdateDatabase");
    // The preview has not come as far as this check.
    await demandQuota(await observe(cluster), spec);
  }
  await hosts.forgetKept(facts.flatMap(({ name, kept }) => (kept ? [name] : [])));
}

function awaitMembers(cluster: Cluster): Promise<void> {
  return cluster.wait("the new members to serve", async () => {
    const verdict = await evaluateGate(cluster, undefined, [NO_SPACE]);
    return verdict.open ? { done: undefined } : verdict.reasons.join("; ");
  });
}

/** Closes the bootstrap of the members that have started since, or are about to. */
async function finish(ports: HostsPorts, spec: EtcdSpec, { isKnown }: Standing): Promise<void> {
  const cluster = new Cluster(ports, spec);
  const survey = () => cluster.retry("the hosts to answer", () => ports.hosts.survey());
  let facts = await survey();
  demandData(spec, { facts, isKnown });
  if (facts.some(({ hasData }) => !hasData)) {
    await awaitMembers(cluster);
    facts = await survey();
  }
  await closeHosts(ports.hosts, spec, hostsToClose(spec, facts, true));
}
