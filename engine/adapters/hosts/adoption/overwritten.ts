import { FOREIGN_TEMPLATE, PLAIN, peerScheme, stageOf, TEMPLATE_HASH } from "../../../../manifests";
import type { LivePod } from "../../../ports";
import { isAccepted } from "../../../x509";
import { ANY_FOREIGN } from "../scripts";
import type { ForeignMember } from "./foreign-member";

/** This package's files on a host where an installer has replaced the unit. */
interface Own {
  /** The annotations of the next unit file. */
  template: Record<string, string>;
  /** PEM. Empty without TLS. */
  bundle: string;
  leaves: string[];
}

/**
 * The member on a host whose unit was overwritten. If it can work with the other members, a rolling restart adopts it
 * again. `member` is undefined if the installer's service is not running etcd.
 */
export async function overwrittenPod(
  name: string,
  ordinal: number,
  member: ForeignMember | undefined,
  own: Own,
): Promise<LivePod> {
  const pod = await member?.pod(name, ordinal);
  if (pod && !pod.stranded && (await fits(member!, pod, own))) return pod;
  return {
    name,
    uid: ANY_FOREIGN,
    ordinal,
    revision: FOREIGN_TEMPLATE,
    ready: pod?.ready ?? false,
    terminating: false,
    annotations: { ...own.template, [TEMPLATE_HASH]: FOREIGN_TEMPLATE },
    stranded: "overwritten",
    trouble: `somebody has replaced its unit with one that ${pod ? "does not fit the cluster's TLS" : "does not start etcd"}`,
  };
}

async function fits(member: ForeignMember, pod: LivePod, { template, bundle, leaves }: Own): Promise<boolean> {
  const [stage = PLAIN, wanted = PLAIN] = [stageOf(pod.annotations), stageOf(template)];
  if (peerScheme(stage) !== peerScheme(wanted)) return false;
  const [cas, ...shown] = await Promise.all([member.cas(), member.leaf("server"), member.leaf("peer")]);
  const theirs = shown.flatMap((leaf) => leaf?.certificate ?? []);
  const { now } = member.etcd;
  return (
    theirs.length === 0 ||
    (theirs.every((leaf) => isAccepted(leaf, [bundle], now)) && leaves.every((leaf) => isAccepted(leaf, [cas], now)))
  );
}
