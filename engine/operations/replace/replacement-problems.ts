import {
  type CodedProblem,
  type FailureCode,
  keyName,
  promotionFloor,
  promotionRisk,
  type RuleAndFix,
  volumeProbeName,
  withoutToken,
} from "../../../config";
import { isProbe } from "../../../manifests";
import {
  type KubeObservation,
  lastingProblem,
  namedOrdinal,
  type Observation,
  ordinalOf,
  type Replacement,
  readReplacement,
} from "../../cluster";
import { foreignClaims, isForeign, may, readClaim, volumeSizeProblem } from "../../data";
import { learnerProblem } from "../resize";
import { healthWithout, isBlamed, withReplaced } from "./replacement";
import { mayProbe } from "./volume-probe";

/** A problem, reported on the config key that requests the replacement. */
function problem(
  code: FailureCode,
  { cluster }: Observation,
  replacement: Replacement,
  rule: string,
  fix: string,
): CodedProblem {
  const { token, reason, storage = cluster.spec.storage } = replacement;
  if (reason === undefined) return { code, path: "etcd:rollout.replace", value: token, rule, fix };
  if (reason === "new") return { code, path: `etcd:hosts[${token}]`, rule, fix };
  return { code, path: "etcd:storage.class", value: storage.className, rule, fix };
}

/** Advice on how to withdraw the replacement. */
function leave({ reason }: Replacement): string {
  return reason !== "class" ? "Leave it out" : "Set it back to what it was";
}

/** The same rules apply when a new host's member is added. */
function verbOf({ reason }: Replacement): string {
  return reason === "new" ? "added" : "replaced";
}

export function silentProblem(observation: Observation, replacement: Replacement): CodedProblem {
  const why = observation.silence ?? "no member answers";
  if (observation.blamed) return problem("ETCD_DATA_CORRUPT", observation, replacement, why, "Do that instead");
  const { overview, volumes, lostMajority } = observation.cluster.platform.words;
  const rule = `a member is ${verbOf(replacement)} only while more than half of the members answer: ${why}`;
  const fix = `${leave(replacement)} until more than half of them run (${overview}). If most ${volumes} are lost, set ${keyName("rollout.recover")} instead, see ${lostMajority}`;
  return problem("ETCD_NO_ANSWER", observation, replacement, rule, fix);
}

/** Problems that etcd itself would reject, or could not handle safely. */
export function membershipProblem(observation: Observation, replacement: Replacement): CodedProblem | undefined {
  const { cluster, members = [] } = observation;
  const { spec } = withReplaced(cluster, replacement);
  if (spec.replicas === 1) {
    const rule = "the cluster has no other member that the data could be copied from";
    const other =
      replacement.reason === undefined
        ? `. To restore a snapshot, set ${keyName("backup.restore.snapshot")} instead`
        : `, or set ${keyName("replicas")} to 3 in a separate update first`;
    return problem("ETCD_MEMBERSHIP_BLOCKED", observation, replacement, rule, `${leave(replacement)}${other}`);
  }
  const floor = promotionFloor(spec.version);
  if (floor !== undefined) {
    const rule = `requires etcd ${floor} or later, because ${promotionRisk(spec.version)}`;
    const other =
      replacement.reason === undefined
        ? `Replace the member by hand, as ${cluster.platform.words.recovery} says (Replace a member by hand)`
        : `${leave(replacement)}, and raise ${keyName("version")} first`;
    return problem("ETCD_MEMBERSHIP_BLOCKED", observation, replacement, rule, other);
  }
  const ordinal = namedOrdinal(spec, replacement);
  const learners = members.filter((each) => each.isLearner && ordinalOf(spec, each) !== ordinal);
  const tooMany = learnerProblem(spec, learners);
  return tooMany && problem("ETCD_MEMBERSHIP_BLOCKED", observation, replacement, tooMany.rule, tooMany.fix);
}

/**
 * Skips moves to another StorageClass. They run last, after all repairs, and the preview's overall health check covers
 * them.
 */
export async function unhealthyProblem(
  observation: Observation,
  replacement: Replacement,
): Promise<CodedProblem | undefined> {
  // No pod is ready until the alarm is disarmed. The health check runs after that, before the member is removed.
  if (observation.blamed)
    return isBlamed(replacement, observation) ? undefined : silentProblem(observation, replacement);
  if (replacement.reason === "class") return undefined;
  const { cluster, members = [] } = observation;
  const name = withoutToken(replacement.token);
  const shut = await lastingProblem(cluster.ports.clock, () => healthWithout(cluster, name, members).problem());
  if (shut === undefined) return undefined;
  const { rule, fix } = othersDown(observation, name) ?? {
    rule: shut,
    fix: `Fix these members first (${cluster.platform.words.inspection}). ${leave(replacement)} until they are healthy`,
  };
  return problem(
    "ETCD_QUORUM_AT_RISK",
    observation,
    replacement,
    `${name} is ${verbOf(replacement)} only while all other members are healthy: ${rule}`,
    fix,
  );
}

/** Either the wrong member is named, or several are down. etcd accepts no new member while a voter is down. */
function othersDown(observation: Observation, named: string): RuleAndFix | undefined {
  const { members = [] } = observation;
  const isDown = (name: string): boolean => downMembers(observation).includes(name);
  const others = members.filter(({ name }) => name !== named && isDown(name));
  if (others.length === 0) return undefined;
  const names = others.map(({ name }) => name).join(" and ");
  const commands = others.map(({ id }) => `\`etcdctl member remove ${id}\``).join(" and ");
  return {
    rule: others.map(({ name }) => `${name}: is not ready`).join("; "),
    fix: isDown(named)
      ? `Fix ${names} first. If the data there is lost too, run ${commands}, and then replace the members one at a time`
      : `${named} is healthy: if you mean the broken member, name ${others[0]!.name} instead`,
  };
}

/**
 * A missing pod does not count, because it is soon recreated. A host without a member counts, because nothing installs
 * one.
 */
export function downMembers({ cluster, pods }: Observation): string[] {
  const names = (cluster.spec.hosts?.members ?? pods).map(({ name }) => name);
  return names.filter((name) => !pods.some((pod) => pod.name === name && pod.ready));
}

/** Problems with the new volume that show even before the volume probe runs. */
export async function volumeProblem(
  observation: KubeObservation,
  replacement: Replacement,
): Promise<CodedProblem | undefined> {
  const { cluster, workload } = observation;
  const { namespace } = cluster.spec;
  const { storage, proof, formerClaim } = replacement;
  const claim = await readClaim(cluster, namedOrdinal(cluster.spec, replacement));
  if (
    claim &&
    claim.metadata.uid === formerClaim &&
    !claim.metadata.deletionTimestamp &&
    isForeign(claim, cluster.spec)
  ) {
    const { rule, fix } = foreignClaims(cluster.spec, [claim.metadata.name]);
    return problem("ETCD_OLD_VOLUMES_FOUND", observation, replacement, rule, fix);
  }
  if (storage && !(await may(cluster, { group: "", resource: "persistentvolumeclaims", verb: "create", namespace }))) {
    const rule = "the user of the kubeconfig context may not create persistentvolumeclaims";
    return problem(
      "ETCD_KUBE_FORBIDDEN",
      observation,
      replacement,
      rule,
      "Grant this permission as in stacks/rbac.yaml of pulumi-etcd",
    );
  }
  const taken = proof && !readReplacement(workload!).replacing?.proof && (await probeNameConflict(observation));
  if (taken)
    return problem(
      "ETCD_NAME_IN_USE",
      observation,
      replacement,
      `the check of the new volume needs the name of ${taken}`,
      "Delete that, if you do not need it",
    );
  return volumeSizeProblem(observation, (storage ?? cluster.spec.storage).size);
}

/** Finds somebody else's object that has the probe's name, which the update would delete. */
async function probeNameConflict({ cluster }: KubeObservation): Promise<string | undefined> {
  if (!(await mayProbe(cluster))) return undefined;
  const name = volumeProbeName(cluster.spec);
  const found = await Promise.all([
    cluster.get("v1", "PersistentVolumeClaim", name),
    cluster.get("batch/v1", "Job", name),
  ]);
  const foreign = found.find((object) => object && !isProbe(object));
  return foreign && `${foreign.kind} ${name}`;
}
