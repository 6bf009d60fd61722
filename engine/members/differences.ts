import { type CodedProblem, codedProblem, type EtcdSpec, keyName } from "../../config";
import { type Cluster, ordinalOf } from "../cluster";
import { type Request, readLedger, requestText, unused } from "../requests";
import type { Groups } from "./hashes";

/** A change of the membership, as far as it matters when members have different data. */
export interface MemberChange {
  /** The member that leaves or is replaced. Absent if the cluster grows. */
  member?: string | undefined;
  /** The member whose data the user has chosen to keep. */
  source?: string | undefined;
}

const FROM = "from-";

/** The member that a value of `rollout.replace` such as `etcd-1/from-etcd-0` names as the source. */
export function sourceIn(token: string): string | undefined {
  const [, second] = token.split("/");
  return second?.startsWith(FROM) ? second.slice(FROM.length) : undefined;
}

/** The members with the data to keep: those that agree with `source`, or else the majority. Undefined if there are none. */
export function goodMembers(groups: Groups, source?: string): string[] | undefined {
  if (groups.length <= 1) return groups.flat();
  const count = groups.flat().length;
  return groups.find((group) => (source === undefined ? 2 * group.length > count : group.includes(source)));
}

/** The members that must not lead or be copied from. Empty if nobody can tell which they are. */
export function oddMembers(groups: Groups, source?: string): string[] {
  const good = goodMembers(groups, source);
  return good ? groups.flat().filter((name) => !good.includes(name)) : [];
}

/** While members differ, a change may only remove or replace one that lacks the good data. */
export function allows(groups: Groups, { member, source }: MemberChange): boolean {
  return groups.length <= 1 || (member !== undefined && goodMembers(groups, source)?.includes(member) === false);
}

/** Says who differs, and which value of `rollout.replace` repairs that. `change`: the one that is refused, if any. */
export async function differenceProblem(
  cluster: Cluster,
  groups: Groups,
  change?: MemberChange,
): Promise<CodedProblem> {
  const { spec } = cluster;
  const { entries } = await readLedger(cluster, await cluster.workload());
  const good = goodMembers(groups);
  const odd = oddMembers(groups);
  const found = good
    ? `the data of ${listed(odd)} differs from that of ${listed(good)}`
    : `the members have different data, and no majority agrees: ${groups.map(listed).join(" against ")}`;
  const fix = good ? replaceAdvice(spec, odd, entries) : choiceAdvice(spec, groups, change, entries);
  const rule = change ? `${found}, so no other member is added, removed or replaced` : found;
  const first = change ? `Undo any other change to the members or their ${cluster.platform.words.volumes}. ` : "";
  return codedProblem("ETCD_DATA_CORRUPT", "rollout.replace", spec.rollout.replace, rule, `${first}${fix}`);
}

function listed(names: string[]): string {
  return new Intl.ListFormat("en-GB").format(names);
}

function isOwn(spec: EtcdSpec, name: string): boolean {
  return ordinalOf(spec, { name, peerUrls: [] }) !== undefined;
}

function byHand(names: string[]): string {
  return `replace ${listed(names)} by hand, while another member leads`;
}

function replaceAdvice(spec: EtcdSpec, odd: string[], used: Request[]): string {
  const own = odd.find((name) => isOwn(spec, name));
  if (own === undefined) return `This config does not manage that member: ${byHand(odd)}`;
  return `To replace ${own} with a copy of the others' data, set ${requestText(unused({ kind: "replace", value: own }, used))}`;
}

/** A member that is down, or whose replacement has begun, comes first, because no other can be replaced until it is back. */
function choiceAdvice(spec: EtcdSpec, groups: Groups, change: MemberChange | undefined, used: Request[]): string {
  const compared = groups.flat();
  const absent = [change?.member ?? []].flat().filter((name) => !compared.includes(name));
  const choices = groups.map((group) => {
    const others = compared.filter((name) => !group.includes(name));
    const target = [...absent, ...others].find((name) => isOwn(spec, name));
    const how = target === undefined ? byHand(others) : `set ${requestText(copyRequest(target, group[0]!, used))}`;
    return `To keep the data of ${group[0]}, ${how}`;
  });
  const compare = "Read each member's keys with `etcdctl get --consistency=s`, and decide which are right";
  return [compare, ...choices, `If none is, set ${keyName("backup.restore.snapshot")}`].join(". ");
}

/** A request that was never used, to replace `member` with a copy of `source`. */
function copyRequest(member: string, source: string, used: Request[]): Request {
  for (let count = 1; ; count++) {
    const request: Request = { kind: "replace", value: `${member}/${FROM}${source}${count > 1 ? `/${count}` : ""}` };
    if (unused(request, used) === request) return request;
  }
}
