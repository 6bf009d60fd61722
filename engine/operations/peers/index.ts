import { type EtcdSpec, usesPeerServices } from "../../../config";
import { type KubeOperation, type Update, wantedCluster } from "../../action";
import { Cluster, type KubeCluster, withLease } from "../../cluster";
import { memberAt } from "../../members";
import type { PlanStep } from "../../plan";
import type { Member } from "../../ports";
import { registerServices } from "./registration";
import { isRegistered, unregistered, unregisterServices } from "./removal";

export const ADD_PEER_SERVICES: PlanStep = { kind: "add-peer-services" };
const DROP_PEER_SERVICES: PlanStep = { kind: "drop-peer-services" };

/** Makes the members dial each other through their Services. Members start and join with only their pod's DNS name. */
export const addPeerServices: KubeOperation<true> = {
  needsKubernetes: true,
  readOnly: "plan",

  async due(update) {
    if (!usesPeerServices(update.request.spec)) return undefined;
    const { members } = (await update.look()).observation;
    return (members ? lacksServices(update.cluster, members) : !hadServices(update)) || undefined;
  },

  plan: async () => ({ steps: [ADD_PEER_SERVICES], health: {}, kind: "none" }),

  async run(running) {
    running.journal.begin(ADD_PEER_SERVICES);
    await registerServices(wantedCluster(running.request, await running.look()));
    running.journal.note(ADD_PEER_SERVICES, "UpdateDatabase");
  },
};

/**
 * Reverts `addPeerServices`, and needs only a quorum. It runs before the Service names are removed from the peer
 * certificate.
 */
export const dropPeerServices: KubeOperation<true> = {
  needsKubernetes: true,
  isPlannedOnce: true,
  readOnly: "plan",

  async due(update) {
    const { spec } = update.request;
    if (spec.service?.stablePeers) return undefined;
    const { members, workload, silence } = (await update.look()).observation;
    // Do not block the repair of a cluster without a quorum. A read-only preview queries no member, so the previous
    // config decides.
    if (!workload || silence) return undefined;
    return (members?.some((member) => isRegistered(spec, member)) ?? hadServices(update)) || undefined;
  },

  async plan(planning) {
    const { observation } = await planning.look();
    const members = observation.members?.map((member) => unregistered(planning.request.spec, member));
    const after = { observation: { ...observation, ...(members && { members }) } };
    return { steps: [DROP_PEER_SERVICES], after, kind: "none" };
  },

  async run(running) {
    await unregisterServices((await running.look()).observation.cluster);
    running.journal.note(DROP_PEER_SERVICES, "UpdateDatabase");
  },
};

/**
 * Finishes these operations once the cluster is verified. It handles members that did not exist or did not answer
 * earlier, and tests the Services again after TLS is added, because etcd checks a peer's source address only with TLS.
 * Returns whether there was anything to do.
 */
export async function reconcilePeerServices(
  cluster: KubeCluster,
  members: Pick<Member, "name" | "peerUrls">[],
  last: EtcdSpec | undefined,
  holder: string | undefined,
): Promise<boolean> {
  const { spec, ports } = cluster;
  const registered = members.filter((member) => isRegistered(spec, member)).length;
  const isUntried = !last || (usesPeerServices(last) && spec.tls && !last.tls);
  const adds = usesPeerServices(spec) && (isUntried || registered < members.length);
  if (!adds && (spec.service?.stablePeers || registered === 0)) return false;
  const change = adds ? registerServices : unregisterServices;
  await withLease(ports, spec, holder, (guarded) => change(new Cluster(guarded, spec)));
  return true;
}

/** Whether a voter is not registered under its Service. */
function lacksServices(cluster: Cluster, members: Member[]): boolean {
  const own = [...Array(cluster.spec.replicas).keys()].map((ordinal) => memberAt(cluster, ordinal, members));
  return own.some((member) => !member || !(member.isLearner || isRegistered(cluster.spec, member)));
}

function hadServices({ previous }: Update): boolean {
  return previous !== undefined && usesPeerServices(previous);
}
