import { keepingPeerService, peerUrl, type Scheme } from "../../config";
import type { Cluster } from "../cluster";
import { type LivePod, type Member, tolerate } from "../ports";
import { memberStates } from "./member-states";
import { isCutOff } from "./next-step";

export const BOTH_SCHEMES: Scheme[] = ["http", "https"];

/** The peer URLs under which a member is reachable with these schemes. */
export function urlsWith({ spec }: Cluster, ordinal: number, member: Member, schemes: Scheme[]): string[] {
  const podUrls = schemes.map((scheme) => peerUrl(spec, ordinal, scheme));
  return keepingPeerService(spec, ordinal, member.peerUrls, podUrls);
}

/** Registers members that changed their scheme before their turn, so that their peers find them. Needs a quorum. */
export async function registerCutOff(cluster: Cluster, pods: LivePod[]): Promise<void> {
  const { spec } = cluster;
  const members = await cluster.members(pods).catch(tolerate("no-answer"));
  const target = { peerUrl: (ordinal: number, scheme: Scheme): string => peerUrl(spec, ordinal, scheme) };
  for (const { name, ordinal } of memberStates(spec, { pods, members }).filter((each) => isCutOff(each, target))) {
    const member = members?.find((each) => each.name === name);
    if (member && pods.some((pod) => pod.name === name))
      await cluster.setPeerUrls(pods, member.id, urlsWith(cluster, ordinal, member, BOTH_SCHEMES));
  }
}
