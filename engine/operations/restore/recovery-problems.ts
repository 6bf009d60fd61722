import { describeProblem, keyName, type RuleAndFix, withoutToken } from "../../../config";
import { type Cluster, FatalError, lastingProblem, type Observation } from "../../cluster";
import { hasLostData } from "../../data";
import { tolerate } from "../../ports";
import { dataRequest, type Ledger, requestProblem, unused } from "../../requests";
import { compareData } from "./survivors";
import type { Survivor } from "./target";

/**
 * A cluster with a quorum has all its data, and needs no recovery. Retries, because there is briefly no leader during an
 * election.
 */
export async function quorumProblem({ cluster, pods, silence }: Observation): Promise<RuleAndFix | undefined> {
  const lacksLeader = async (): Promise<true | undefined> => ((await hasLeader(cluster)) ? undefined : true);
  // Clients are waiting, and members without data hold no election.
  const isHopeless = 2 * pods.filter(hasLostData).length >= cluster.spec.replicas;
  if (await (isHopeless ? lacksLeader() : lastingProblem(cluster.ports.clock, lacksLeader))) return;
  return {
    rule: "it is only for a cluster without a quorum, but more than half of the members run",
    fix:
      silence === undefined
        ? `To replace a single member, name it in ${keyName("rollout.replace")}`
        : `They do not answer for another reason: ${silence}`,
  };
}

/** Members with a leader may still reject every client, for example while the CORRUPT alarm is raised. */
export async function hasLeader(cluster: Cluster): Promise<boolean> {
  const pods = await cluster.allPods();
  const publicStatus = await Promise.all(pods.map((pod) => cluster.publicStatus(pod).catch(tolerate("no-answer"))));
  return (
    publicStatus.some((each) => each?.leads) || (await cluster.members(pods).catch(tolerate("no-answer"))) !== undefined
  );
}

/** Why the cluster must not be recovered from this member, as far as is known without a test restore. */
export function sourceProblem(token: string, survivors: Survivor[], ledger: Ledger): RuleAndFix | undefined {
  const member = withoutToken(token);
  const own = survivors.find(({ name }) => name === member);
  const running = survivors.filter(({ publicStatus, isCorrupt }) => publicStatus && !isCorrupt);
  const [best] = running.sort((a, b) => compareData(b.publicStatus!, a.publicStatus!));
  const other = best ? insteadOf(best.name, ledger) : anyOf(survivors);
  if (!own) return { rule: `${member} has lost its data`, fix: other };
  if (own.isCorrupt) return { rule: `${member} has found damage in its data`, fix: other };
  if (!best || (own.publicStatus ? compareData(best.publicStatus!, own.publicStatus) <= 0 : ledger.newest === member))
    return undefined;
  const rule = own.publicStatus
    ? `${best.name} has newer data than ${member}`
    : `must name the member whose data is kept, but ${member} is not running, while ${best.name} is running and has data`;
  return { rule, fix: other };
}

function anyOf(survivors: Survivor[]): string {
  const names = survivors.flatMap(({ name, isCorrupt }) => (isCorrupt ? [] : [name]));
  if (names.length === 0) return "No other member has any: restore a snapshot";
  return `Name a member whose volume is still there (${names.join(", ")}), or restore a snapshot`;
}

/** Advice to name another member, with a value that has not been used yet. */
export function insteadOf(member: string, ledger: Ledger): string {
  return `Write ${unused(dataRequest(member), ledger.entries).value} instead`;
}

export function restoreFailure(goal: string, rule: string, fix: string): FatalError {
  return new FatalError("ETCD_RESTORE_FAILED", describeProblem(requestProblem(dataRequest(goal), { rule, fix })));
}
