import { bootstrapName } from "../../../config";
import { versionInTag } from "../../../config/rules";
import { PLAIN, stageOf } from "../../../manifests";
import { ABSENT_CLASS } from "./founding";
import { mistakeIn } from "./mistakes";
import { type Pod, variablesOf } from "./pods";
import type { RaftMember } from "./raft";
import type { World } from "./world";

/** A failed readiness probe counts after three times two seconds. */
const UNREADY_AFTER_MS = 6000;

/** What etcd ends of if it is to join a cluster and reaches none. */
const NOBODY_REACHED =
  "cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs";

export function runEtcd(world: World, pod: Pod, member: RaftMember): void {
  if (pod.trouble?.startsWith("Error")) pod.lastExit = pod.trouble;
  delete pod.trouble;
  world.kubelet.refreshFiles(pod);
  const now = world.now();
  pod.phase = "running";
  pod.readyFrom = now + world.durations.between(100, 4000) + world.extraReadinessMs;
  world.extraReadinessMs = 0;
  delete pod.failingSince;
  const version = versionOf(world, pod);
  const refusal = world.raft.versions.refuses(member, version);
  if (refusal) world.onWrongStart(refusal);
  world.raft.versions.started(version, world.raft.members);
  member.process = {
    version,
    snapshots: 0,
    stage: stageOf(pod.template.metadata.annotations) ?? PLAIN,
    trust: pod.files.trust ?? "",
    flags: pod.template.spec.containers?.[0]?.args,
    peerLeaf: () => pod.files.peer,
    serverLeaf: () => pod.files.server,
    crl: () => pod.files.crl,
    startedAt: now,
    servingFrom: now + world.durations.between(100, 6000),
    caughtUpAt: now + world.durations.between(0, 5000),
  };
  world.raft.changed();
}

function versionOf(world: World, { template }: Pod): string {
  const image = template.spec.containers?.[0]?.image;
  return versionInTag(image) ?? world.kubelet.releases.get(image) ?? world.spec.version;
}

/** Why etcd ends at its start. A member with data ignores what it would begin with. */
export function refusesToStart(world: World, pod: Pod): string | undefined {
  let member = world.member(pod);
  if (world.volumes.classOf(pod.ordinal) === ABSENT_CLASS)
    return "Unschedulable: 0/1 nodes are available: pod has unbound immediate PersistentVolumeClaims";
  const mistake = mistakeIn(world, pod);
  if (mistake) return mistake;
  const variables = variablesOf(pod.template, world.kubelet.view.configMaps);
  if (!variables) return `CreateContainerConfigError: configmap "${bootstrapName(world.spec)}" not found`;
  const data = world.volumes.dataOn(pod.ordinal);
  if (data !== undefined && data !== member?.id) {
    if (member) world.onEmptyStart(`${member.name} is to start on the data of a member that has left`);
    return "Error: the member has been permanently removed from the cluster";
  }
  if (member?.begun) return world.volumes.troubleOf(pod.ordinal);
  const { ETCD_INITIAL_CLUSTER: list = "", ETCD_INITIAL_CLUSTER_STATE: state } = variables;
  if (!list.split(",").some((entry) => entry.startsWith(`${pod.name}=`)))
    return `Error: couldn't find local name "${pod.name}" in the initial cluster configuration`;
  if (state === "new") member = world.founding.begin(pod.ordinal, list, versionOf(world, pod));
  if (!member) return `Error: ${NOBODY_REACHED}`;
  if (state === "existing") {
    if (member.lost || list.includes("//127.0.0.1:")) return `Error: ${NOBODY_REACHED}`;
    if (urlsIn(list) !== urlsIn(world.raft.initialCluster()))
      return "Error: error validating peerURLs: unmatched member";
    const refusal = world.raft.versions.refusesToJoin(versionOf(world, pod));
    if (refusal) return refusal;
    if (world.network.refusedJoins-- > 0) return `Error: ${NOBODY_REACHED}`;
  } else if (member.lost) world.onEmptyStart(`${member.name} begins anew with an empty volume`);
  world.volumes.write(pod.ordinal, member.id);
  world.raft.begin(member, (stageOf(pod.template.metadata.annotations) ?? PLAIN).client === "tls" ? "https" : "http");
  return undefined;
}

/** Readiness asks etcd's /readyz, which wants a leader. */
export function probe(world: World, pod: Pod): void {
  if (pod.phase !== "running") return;
  const now = world.now();
  const member = world.member(pod);
  // A new member is not ready before its promotion.
  if (member?.joins) {
    const earlier = pod.lastExit ? `; last exit: ${pod.lastExit}` : "";
    pod.trouble = `ContainersNotReady: container etcd runs, its startup probe has not succeeded yet${earlier}`;
    return;
  }
  if (member && world.raft.leaderSeenBy(member)) {
    delete pod.trouble;
    delete pod.failingSince;
    if (now >= pod.readyFrom) pod.ready = true;
    return;
  }
  pod.failingSince ??= now;
  if (now - pod.failingSince >= UNREADY_AFTER_MS) pod.ready = false;
}

/** The URLs in a list of members, whatever the members are called in it. */
function urlsIn(list: string): string {
  const urls = list.split(",").map((entry) => entry.slice(entry.indexOf("=") + 1));
  return urls.sort().join();
}
