import {
  type CodedProblem,
  codedProblem,
  type EtcdSpec,
  isSupported,
  minorOf,
  OLDEST_VERSION,
  upgradesToSupported,
} from "../../config";
import { Cluster, observe, refuse } from "../cluster";
import { ANY_FAILURE, type HostsPorts, type Member, tolerate } from "../ports";
import { type LiveVersions, readVersions, refuseUnhealthy } from "../walk";

/**
 * Refuses what others have on the hosts, unless it is an etcd that the config takes over. Returns the notes of this
 * takeover. Throws `Refusal` before anything is written.
 */
export async function checkHosts(ports: HostsPorts, spec: EtcdSpec): Promise<string[]> {
  refuse(await ports.hosts.occupied());
  const takeover = await ports.hosts.takeover(spec);
  if (!takeover) return [];
  if (takeover.problems.length > 0) {
    // The upgrade comes first: it may need other flags than those that the problems name.
    const versions = await observe(new Cluster(ports, spec))
      .then(({ cluster, pods }) => readVersions(cluster, pods))
      .catch(tolerate(...ANY_FAILURE));
    refuse(versions ? tooOldProblems(spec, versions) : []);
    refuse(takeover.problems);
  }
  const { cluster, pods, members } = await observe(new Cluster(ports, spec));
  refuse(versionProblems(spec, await readVersions(cluster, pods)));
  if (members) {
    const ids = await Promise.all(pods.map((pod) => cluster.identity(pod).catch(tolerate("no-answer"))));
    refuse(memberProblems(members, new Map(pods.map(({ name }, i) => [name, ids[i]]))));
  }
  await refuseUnhealthy(cluster);
  return takeover.notes;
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
  const fix = `Upgrade it by hand to ${way.join(", then to ")}: take a snapshot, and on one host after the other replace the program and run systemctl restart ${hosts!.service}. Then set version to ${way.at(-1)}. See docs/hosts.md (An etcd that is too old)`;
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
      fix: "Add its host, or remove the member with etcdctl member remove",
    })),
    ...alone.map(([name]) => ({
      code: "ETCD_HOST_MISMATCH" as const,
      path: `etcd:hosts[${name}]`,
      rule: "its etcd belongs to another cluster than the other hosts",
      fix: "Leave the host out",
    })),
  ];
}
