import { type EtcdSpec, hostNames, same } from "../../config";
import { Cluster } from "../cluster";
import type { HandedCertificates, HandedLeaf, HostsRequest } from "../hosts";
import { ANY_FAILURE, type HostsPorts, tolerate } from "../ports";
import { carryOutHosts, type EarlierHosts, type Outcome, type Preview, previewHosts } from "../update";
import type { DriverPorts } from "./access";
import { type Finish, finishUpdate } from "./finish";
import { type PlanSummary, reportPlan } from "./plan";
import { namedCas } from "./rollback";
import { type ClusterStatus, reportStatus } from "./status";
import { awaitValidity } from "./validity";
import { type Asked, hasWork } from "./work";

/* A whole update of hosts. */

export type { HandedClients } from "../action";
export { destroyHosts as destroy, type HandedCertificates, type HandedLeaf, type HostsRequest } from "../hosts";
export { assertSamePlace } from "../update";
export { type KeptInputs, keepPeers, keepUser, keepVersion } from "./hosts-kept";

type Ports = DriverPorts<HostsPorts>;

/** What the driver stores. In a preview, a certificate that the update creates is any other text. */
export interface Stored extends Asked {
  /** PEM. */
  ca?: string;
  /** Certificates with their keys, keyed by directory on the hosts. A secret, as is the next. */
  leaves?: Record<string, HandedLeaf>;
  /** See `HostsRequest`. */
  formerLeaves?: HandedLeaf[];
  applications?: HandedCertificates["applications"];
  /** Whether the supplied certificates have never been renewed. */
  hasFirstLeaves?: boolean | undefined;
  /** See `HandedCertificates`. */
  issuedWith?: HandedCertificates["issuedWith"];
}

interface Checking {
  isPreview: boolean;
  /** Whether the update creates the certificates, so that a preview does not know them. */
  isEarly: boolean;
  /** Whether there may be members that the update restarts. */
  mayRun: boolean;
  /** Whether the binary is copied from `binary.file`. */
  isCopied: boolean;
}

interface Plan extends Pick<Preview, "operation" | "plan">, ClusterStatus {
  summary: PlanSummary;
  /** Whether the update consumes the one-time value of `discardData`. */
  discards: boolean;
  hasFirstLeaves: boolean | undefined;
}

/** Plans the update, and reports the plan and the status. Throws `Refusal`. */
export async function check(
  ports: Ports,
  request: HostsRequest,
  [last, next]: [Stored, Stored],
  { isEarly, mayRun, ...mode }: Checking,
): Promise<Plan> {
  const { spec } = request;
  if (isEarly || !mode.isPreview) await awaitNewCertificates(ports, last, next, mode.isPreview);
  const { operation, plan, drift, discards, ...found } = await previewHosts(ports, request, earlierOf(last), isEarly);
  const cluster = new Cluster(ports, spec);
  const isPartial = isEarly && !discards && mayRun;
  const facts = { ...mode, previous: last.spec };
  const summary = await reportPlan(
    cluster,
    { ...found, ...(isPartial && { isPartial }) },
    { ...facts, lastCas: namedCas(last.ca) },
  );
  const hasFirstLeaves =
    Boolean(spec.tls) && (!last.spec?.tls || (last.hasFirstLeaves && same(last.leaves, next.leaves)));
  const status = await reportStatus(cluster, {
    ...facts,
    hasWork: hasWork(last, { ...next, plan, ...(discards && { discarded: request.discardData }) }),
    handed: isEarly ? undefined : handedOf({ ...next, hasFirstLeaves }),
  });
  return { ...status, drift: [...drift, ...status.drift], operation, plan, summary, discards, hasFirstLeaves };
}

export async function run(
  ports: Ports,
  request: HostsRequest,
  [last, next]: [Stored, Stored],
): Promise<Finish & { outcome: Outcome }> {
  const outcome = await carryOutHosts(ports, request, earlierOf(last));
  const facts = { previous: last.spec, hadSteps: outcome.steps.length > 0, handed: handedOf(next) };
  return { ...(await finishUpdate(new Cluster(ports, request.spec), facts)), outcome };
}

export function earlierOf({ spec, ca }: Stored): EarlierHosts | undefined {
  return spec && { spec, ca };
}

/** Members on hosts serve a certificate as soon as it is written. */
async function awaitNewCertificates(ports: Ports, last: Stored, next: Stored, dryRun: boolean): Promise<void> {
  const [olds, news] = [certificatesIn(last), certificatesIn(next)];
  if (same([last.ca, olds], [next.ca, news])) return;
  // The ping tells the clock the hosts' time. The plan reports hosts that do not respond.
  await ports.members.ping().catch(tolerate(...ANY_FAILURE));
  await awaitValidity(ports, { news: [next.ca], olds: [last.ca], key: next.issuedWith && "tls.ca.generation", dryRun });
  await awaitValidity(ports, { news, olds, key: next.issuedWith && "tls.rotate", dryRun });
}

/** A preview may not know a whole list, or one of its entries. */
function certificatesIn({ leaves = {}, formerLeaves = [] }: Stored): string[] {
  const entries = [leaves, formerLeaves].flatMap((all) => (typeof all === "string" ? all : Object.values(all)));
  return entries.map((each: HandedLeaf | string) => (typeof each === "string" ? each : each.certificate));
}

function handedOf(stored: Stored): HandedCertificates {
  const { ca, leaves = {}, formerLeaves = [], issuedWith, hasFirstLeaves, applications } = stored;
  return { ca, leaves, issuedWith, renewsOldServer: formerLeaves.length > 0, isFirst: hasFirstLeaves, applications };
}

/**
 * Why the other members could lose their quorum without the host `leaving`. A member is ready only while it can serve a
 * linearizable read. Uses etcd's member list, as the spec may be stale.
 */
export async function whyNoQuorum(ports: HostsPorts, spec: EtcdSpec, leaving: string): Promise<string | undefined> {
  const cluster = new Cluster(ports, spec);
  const names = hostNames(spec);
  const ready = (await cluster.pods()).filter((pod) => pod.ready && pod.name !== leaving);
  const isDown = (name: string): boolean => name !== leaving && !ready.some((pod) => pod.name === name);
  const down = names.filter(isDown);
  if (down.length > 0) return `${down.join(", ")}: not ready`;
  const voters = (await cluster.members(ready)).filter(({ isLearner }) => !isLearner).map(({ name }) => name);
  if (voters.some(isDown)) return `etcd has voters that the stack's state lacks: ${voters.filter(isDown).join(", ")}`;
  const left = voters.length - (voters.includes(leaving) || !names.includes(leaving) ? 1 : 0);
  const learners = ready.map(({ name }) => name).filter((name) => !voters.includes(name));
  if (learners.length > 0) return `${learners.join(", ")}: not a voter`;
  return 2 * left > voters.length ? undefined : `etcd has only ${voters.length} voters`;
}
