import {
  type CodedProblem,
  codedProblem,
  type EtcdSpec,
  isSupported,
  minorOf,
  OLDEST_VERSION,
  upgradesToSupported,
} from "../../config";
import { FOREIGN_TEMPLATE } from "../../manifests";
import { Cluster, lastingProblem, observe, refuse } from "../cluster";
import { ANY_FAILURE, type HostsPorts, type Member, tolerate } from "../ports";
import { type LiveVersions, readVersions, refuseUnhealthy } from "../restarts";
import { namesOf } from "./health";

/**
 * Refuses what others have on the hosts, unless it is an etcd that the config takes over. Returns the notes of this
 * takeover. Throws `Refusal` before anything is written.
 */
export async function checkHosts(ports: HostsPorts, spec: EtcdSpec): Promise<string[]> {
  refuse(await ports.hosts.occupied());
  const takeover = await ports.hosts.takeover(spec);
  if (!takeover) return [];
  const asked = new Cluster(ports, spec);
  if (takeover.problems.length > 0) {
    // The upgrade comes first: it may need other flags than those that the problems name.
    await lastingProblem(ports.clock, async () => {
      const { cluster, pods } = await observe(asked);
      const versions = await readVersions(cluster, pods);
      refuse(tooOldProblems(spec, versions));
      return pods.find(({ name }) => versions.silent.includes(name));
    }).catch(tolerate(...ANY_FAILURE));
    refuse(takeover.problems);
  }
  const unanswered = await lastingProblem(ports.clock, () => checkMembers(asked));
  // The health check tells best why a member does not answer.
  await refuseUnhealthy((await observe(asked)).cluster);
  if (unanswered) {
    const rule = `needs the member list and the version and ID of every member, but ${unanswered}`;
    refuse([codedProblem("ETCD_NO_ANSWER", "adopt", true, rule, "Run the update again when all members answer")]);
  }
  return takeover.notes;
}

/** Throws `Refusal` for a wrong version or member. Returns which answers are missing, if any. */
async function checkMembers(asked: Cluster): Promise<string | undefined> {
  const { cluster, pods, members, silence = "no member answers" } = await observe(asked);
  const versions = await readVersions(cluster, pods);
  refuse(versionProblems(asked.spec, versions));
  if (!members) return `the list could not be read: ${silence}`;
  const answers = await Promise.all(pods.map((pod) => cluster.identity(pod).catch(tolerate("no-answer"))));
  const ids = new Map(pods.map(({ name }, i) => [name, answers[i]]));
  // An interrupted takeover has checked these, and may have left one of them down.
  const own = pods.filter(({ revision }) => revision !== FOREIGN_TEMPLATE).map(({ name }) => name);
  const silent = asked.spec.hosts!.members.filter(
    ({ name }) => !own.includes(name) && (versions.silent.includes(name) || ids.get(name) === undefined),
  );
  if (silent.length > 0) return `${namesOf(silent)} did not answer`;
  refuse(memberProblems(members, ids));
  return undefined;
}

/** An upgrade is an update of its own: until then, a person can go back to the former service file. */
function versionProblems(spec: EtcdSpec, versions: LiveVersions): CodedProblem[] {
  const tooOld = tooOldProblems(spec, versions);
  const other = versions.members.find(({ server }) => minorOf(server) !== minorOf(spec.version));
  if (tooOld.length > 0 || !other) return tooOld;
  const rule = `${other.name} runs etcd ${other.server}, and members are taken over with the release that they run`;
  return [
    codedProblem(
      "ETCD_HOST_MISMATCH",
      "version",
      spec.version,
      rule,
      `Set version to ${other.server}, and change it in a later update`,
    ),
  ];
}

function tooOldProblems({ version, hosts }: EtcdSpec, { members }: LiveVersions): CodedProblem[] {
  const old = members.find(({ server }) => !isSupported(server));
  if (!old) return [];
  const way = upgradesToSupported(old.server);
  const rule = `${old.name} runs etcd ${old.server}, and pulumi-etcd needs ${OLDEST_VERSION} or later`;
  const fix = `Upgrade it by hand to ${way.join(", then to ")}: take a snapshot, and on one host after the other replace the program and run \`systemctl restart ${hosts!.service}\`. Then set version to ${way.at(-1)}. See docs/hosts.md (An etcd that is too old)`;
  return [codedProblem("ETCD_HOST_MISMATCH", "version", version, rule, fix)];
}

/** The cluster must consist of the members on the hosts. `running`: their IDs by name, as far as they answer. */
function memberProblems(members: Member[], running: Map<string, string | undefined>): CodedProblem[] {
  const outside = members.filter(({ id, name }) => !running.has(name) && ![...running.values()].includes(id));
  const alone = [...running].filter(([, id]) => id !== undefined && !members.some((member) => member.id === id));
  return [
    ...outside.map(({ id, name, peerUrls }) => ({
      code: "ETCD_HOST_MISMATCH" as const,
      path: "etcd:hosts",
      rule: `the cluster also has the member ${name || id} (${peerUrls.join(", ")}), which runs on none of these hosts`,
      fix: "Add its host, or remove the member with `etcdctl member remove ID`",
    })),
    ...alone.map(([name]) => ({
      code: "ETCD_HOST_MISMATCH" as const,
      path: `etcd:hosts[${name}]`,
      rule: "its etcd belongs to another cluster than the other hosts",
      fix: "Leave the host out",
    })),
  ];
}
