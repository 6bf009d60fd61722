import { type EtcdSpec, hasPeerService, withoutPeerService } from "../../../config";
import { type Cluster, ordinalOf } from "../../cluster";
import { awaitCaches } from "../../members";
import type { Member } from "../../ports";

/** Registers each member under its pod URL only, once DNS resolves to the current pods. */
export async function unregisterServices(cluster: Cluster): Promise<void> {
  const { spec } = cluster;
  await awaitCaches(cluster);
  await cluster.retry("the peer URLs to be registered", async () => {
    const pods = await cluster.pods();
    const members = (await cluster.members(pods)).filter((member) => isRegistered(spec, member));
    for (const { id, peerUrls } of members.map((member) => unregistered(spec, member)))
      await cluster.setPeerUrls(pods, id, peerUrls);
  });
}

export function isRegistered(spec: EtcdSpec, member: Pick<Member, "name" | "peerUrls">): boolean {
  const ordinal = ordinalOf(spec, member);
  return ordinal !== undefined && hasPeerService(spec, ordinal, member.peerUrls);
}

export function unregistered(spec: EtcdSpec, member: Member): Member {
  const ordinal = ordinalOf(spec, member);
  return ordinal === undefined ? member : { ...member, peerUrls: withoutPeerService(spec, ordinal, member.peerUrls) };
}
