import { createHash } from "node:crypto";
import { type CodedProblem, codedProblem, dataSource, type EtcdSpec } from "../../config";
import type { OwnerClaim } from "../checks";
import { Cluster, refuse } from "../cluster";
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
  /** The value of the config that gives up lost data. */
  discardData?: string | undefined;
  /** The last such value that was used. */
  discarded?: string | undefined;
}

/** Whether the cluster exists, and how its members get to run. */
export interface ClusterPresence {
  facts: HostFacts[];
  /**
   * `bootstrap`: all begin without data. `restore`: they have none, and get that of a snapshot. `revive`: all start on data that was
   * kept. `continue`: the cluster is installed.
   */
  start: "bootstrap" | "restore" | "revive" | "continue";
  /** The requests whose values do not count again. */
  used: Request[];
  /** Whether the stack's state has this cluster, and the config does not give it up. */
  isKnown: boolean;
  discards: boolean;
  /** Whether the update replaces a first install whose members have never formed a cluster. */
  startsOver?: boolean;
}

/**
 * The one place that decides whether a cluster is founded. Throws if a host does not answer, and `Refusal` if the hosts are
 * not what state and config say. `last`: the spec of the last update, if one of this stack has seen the cluster run.
 */
export async function readPresence(
  ports: HostsPorts,
  claim: HostsClaim,
  last: EtcdSpec | undefined,
): Promise<ClusterPresence> {
  const { spec } = claim;
  const hasState = last !== undefined;
  const cluster = new Cluster(ports, spec);
  const facts = await ports.hosts.survey();
  refuse(ownerProblems(claim, facts));
  const ledger = withConfigs(await readLedger(cluster, undefined), DESTRUCTIVE, spec, last);
  // This update calls off what the config has dropped, or completes it.
  const dropped = [ledger.restoring?.token ?? []].flat().filter((token) => token !== dataSource(spec));
  const used = [...ledger.entries, ...dropped.map(dataRequest)];
  // A takeover has checks of its own.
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

/** Until members serve the kept data, an update begins again: its config may have been the reason. */
async function mustRevive(cluster: Cluster, facts: HostFacts[], hasState: boolean): Promise<boolean> {
  if (!facts.some(({ kept }) => kept)) return false;
  if (hasState) return !facts.some(({ isInstalled }) => isInstalled);
  return !(await cluster.pods()).some(({ ready }) => ready);
}

/** Names one life of one cluster: a value that stays in the config, or comes back with a revert, gives up no later one. */
function discardValue({ owner, discarded = "" }: HostsClaim): string {
  const id = owner.split(" ").at(-1);
  return `lost-${createHash("sha256").update(`${id} ${discarded}`).digest("hex").slice(0, 8)}`;
}

function lossProblems(claim: HostsClaim, facts: HostFacts[]): CodedProblem[] {
  const { spec, discardData } = claim;
  const { dataDir } = spec.hosts!;
  const isUnseen = (host: HostFacts): boolean => host.bootstrap !== "" && !isClosed(host) && !host.hasLease;
  const isEmpty = !facts.some(({ hasData }) => hasData);
  if (!isEmpty && !facts.every(isUnseen)) return [];
  const rule = isEmpty
    ? `the stack's state has a running cluster, but no host has data in ${dataDir}`
    : "the stack's state has a running cluster, but install scripts have set up all hosts anew: unless their data disks were kept, this is another cluster";
  const going = isEmpty ? "start an empty cluster" : "go on with the data that the hosts have now";
  const fix = `Check that these are the right machines, with their disks mounted (${GUIDE}). To restore a snapshot, set backup.restore.snapshot to a new value. To ${going}, set discardData to "${discardValue(claim)}"`;
  return [codedProblem("ETCD_HOST_DATA_LOST", "discardData", discardData, rule, fix)];
}

/** Data of members that no update has seen yet is that of the new cluster. */
function discardProblems({ discardData }: HostsClaim, facts: HostFacts[]): CodedProblem[] {
  const former = facts.filter((host) => host.hasData && (isClosed(host) || host.kept));
  if (former.length === 0) return [];
  const rule = `is only for a cluster that has lost all data, but there is data on ${namesOf(former)}`;
  return [codedProblem("ETCD_HOST_MISMATCH", "discardData", discardData, rule, "Leave it out")];
}

/** An update writes to all hosts before it starts a member, so scripts have started these. */
function unscriptedProblems(spec: EtcdSpec, facts: HostFacts[]): CodedProblem[] {
  const bare = facts.filter(({ hasTemplate }) => !hasTemplate);
  if (bare.length === 0) return [];
  const rule = `other hosts have data of a cluster that no update has seen, but nothing is installed on ${namesOf(bare)}`;
  const fix = `Run the install scripts there, and then the update. ${startOverAdvice(spec, facts)}`;
  return [codedProblem("ETCD_HOST_MISMATCH", "hosts", undefined, rule, fix)];
}
