import { createHash } from "node:crypto";
import { type CodedProblem, codedProblem, dataSource, type EtcdSpec } from "../../config";
import { mismatch } from "../adoption";
import type { OwnerClaim } from "../checks";
import { Cluster, early, refuse } from "../cluster";
import type { HostFacts, HostsPorts } from "../ports";
import {
  DESTRUCTIVE,
  dataRequest,
  entryFor,
  isPastReturn,
  type Request,
  readLedger,
  requestOf,
  withConfigs,
} from "../requests";
import { isClosed, isForming } from "./bootstrap";
import { mustStartOver, startOverAdvice } from "./first-install";
import { GUIDE, namesOf, splitProblems } from "./health";
import { keptProblems } from "./kept";
import { ownerProblems } from "./owner";

export interface HostsClaim extends OwnerClaim {
  spec: EtcdSpec;
  /** The config value that accepts the loss of the data. */
  discardData?: string | undefined;
  /** The last such value that was used. */
  discarded?: string | undefined;
}

/** Whether the cluster exists, and how its members are started. */
export interface ClusterPresence {
  facts: HostFacts[];
  /**
   * `bootstrap`: all members start without data.
   * `restore`: the members have no data, and get it from a snapshot.
   * `revive`: all members start on data that was kept.
   * `continue`: the cluster is installed.
   */
  start: "bootstrap" | "restore" | "revive" | "continue";
  /** The requests whose values cannot be used again. */
  used: Request[];
  /** Whether the stack's state has this cluster, and the config does not discard it. */
  isKnown: boolean;
  discards: boolean;
  /** Whether the update replaces a first install whose members have never formed a cluster. */
  startsOver?: boolean;
}

/**
 * The only place that decides whether to bootstrap a new cluster. Throws if a host does not answer, and throws `Refusal`
 * if the hosts do not match the state and the config. `last`: the previous spec, if an update of this stack has seen the
 * cluster run.
 */
export async function readPresence(
  ports: HostsPorts,
  claim: HostsClaim,
  last: EtcdSpec | undefined,
): Promise<ClusterPresence> {
  const { spec } = claim;
  const hasState = last !== undefined;
  const cluster = new Cluster(ports, spec);
  const stored = early(readLedger(cluster, undefined));
  const facts = await ports.hosts.survey();
  refuse(ownerProblems(claim, facts));
  const ledger = withConfigs(await stored, DESTRUCTIVE, spec, last);
  // This update cancels or completes a restore that was removed from the config.
  const dropped = [ledger.restoring?.token ?? []].flat().filter((token) => token !== dataSource(spec));
  const used = [...ledger.entries, ...dropped.map(dataRequest)];
  // Adoption has its own checks.
  if (facts.some(({ isForeign }) => isForeign))
    return { facts, used, start: "continue", isKnown: hasState, discards: false };
  const discards = hasState && claim.discardData === discardValue(claim);
  const isKnown = hasState && !discards;
  const found = { facts, used, isKnown, discards };
  const request = requestOf(spec, "restore");
  const isAsked = request !== undefined && !entryFor(ledger, request);
  const restores = isAsked || ledger.restoring !== undefined;
  if (!hasState && (await mustStartOver(cluster, facts, restores)))
    return { ...found, start: "bootstrap", startsOver: true };
  const hasData = facts.some((host) => host.hasData);
  if (!hasData && (isAsked || isPastReturn(ledger.restoring))) return { ...found, discards: false, start: "restore" };
  if (isKnown && !isAsked) refuse(lossProblems(claim, facts));
  if (!hasData) return { ...found, start: "bootstrap" };
  // The first member has a new cluster ID, while the others still have their data.
  if (isPastReturn(ledger.restoring)) return { ...found, start: "continue" };
  if (discards) refuse(discardProblems(claim, facts));
  refuse(await splitProblems(cluster, facts));
  if (await mustRevive(cluster, facts, hasState)) {
    refuse(keptProblems(spec, facts));
    return { ...found, start: "revive" };
  }
  if (isForming(facts, isKnown)) refuse(unscriptedProblems(spec, facts));
  return { ...found, start: "continue" };
}

/**
 * Until members serve the kept data, every update starts them again, because the previous config may have caused the
 * failure.
 */
async function mustRevive(cluster: Cluster, facts: HostFacts[], hasState: boolean): Promise<boolean> {
  if (!facts.some(({ kept }) => kept)) return false;
  if (hasState) return !facts.some(({ isInstalled }) => isInstalled);
  return !(await cluster.pods()).some(({ ready }) => ready);
}

/**
 * The value is unique to one incarnation of a cluster, so a value that stays in the config or returns with a revert
 * cannot discard later data.
 */
function discardValue({ owner, discarded = "" }: HostsClaim): string {
  const id = owner.split(" ").at(-1);
  return `lost-${createHash("sha256").update(`${id} ${discarded}`).digest("hex").slice(0, 8)}`;
}

function lossProblems(claim: HostsClaim, facts: HostFacts[]): CodedProblem[] {
  const { spec, discardData } = claim;
  const { dataDir } = spec.hosts!;
  // A script that is newer than those of the founders still waits, and has written no bootstrap settings.
  const isUnseen = (host: HostFacts): boolean =>
    (host.bootstrap !== "" || !host.hasData) && !isClosed(host) && !host.hasLease;
  const isEmpty = !facts.some(({ hasData }) => hasData);
  if (!isEmpty && !facts.every(isUnseen)) return [];
  const rule = isEmpty
    ? `the stack's state has a running cluster, but no host has data in ${dataDir}`
    : "the stack's state has a running cluster, but install scripts have reinstalled all hosts: unless their data disks were kept, this is another cluster";
  const going = isEmpty ? "start an empty cluster" : "continue with the data that the hosts have now";
  const fix = `Check that these are the right machines, with their disks mounted (${GUIDE}). To restore a snapshot, set backup.restore.snapshot to a new value. To ${going}, set discardData to "${discardValue(claim)}"`;
  return [codedProblem("ETCD_HOST_DATA_LOST", "discardData", discardData, rule, fix)];
}

/** Data of members that no update has seen yet belongs to the new cluster. */
function discardProblems({ discardData }: HostsClaim, facts: HostFacts[]): CodedProblem[] {
  const previous = facts.filter((host) => host.hasData && (isClosed(host) || host.kept));
  if (previous.length === 0) return [];
  const rule = `is only for a cluster that has lost all data, but there is data on ${namesOf(previous)}`;
  return [mismatch("discardData", discardData, rule, "Leave it out")];
}

/** An update writes to all hosts before it starts a member, so install scripts must have started these members. */
function unscriptedProblems(spec: EtcdSpec, facts: HostFacts[]): CodedProblem[] {
  const bare = facts.filter(({ hasTemplate }) => !hasTemplate);
  if (bare.length === 0) return [];
  const rule = `other hosts have data of a cluster that no update has seen, but nothing is installed on ${namesOf(bare)}`;
  const fix = `Run the install scripts there, and then the update. ${startOverAdvice(spec, facts)}`;
  return [mismatch("hosts", undefined, rule, fix)];
}
