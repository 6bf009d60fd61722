import { certificateOf, endpointsOf, keyName, memberHost, memberName, peerUrl, withoutPeerService } from "../../config";
import { finalStage, peerScheme, TEMPLATE_HASH } from "../../manifests";
import { explainFailure } from "../checks";
import {
  CALL_DEADLINE_MS,
  type Cluster,
  early,
  FatalError,
  type KubeCluster,
  lateChange,
  lateChangeText,
  ordinalOf,
  readBundle,
  readRevocations,
} from "../cluster";
import { type Compared, comparedOf, readHealth, withSplitAdvice } from "../members";
import { explainStartTimeout, startMembers } from "../operations/create";
import type { LivePod, LiveWorkload, Member, MemberAddress, ProbeTarget } from "../ports";
import { enforcementFaults, readsList } from "../tls";

type MemberFacts = Pick<Member, "name" | "id" | "peerUrls" | "clientUrls">;

/** Facts about a verified cluster. */
export interface MembershipFacts {
  endpoints: string[];
  members: MemberFacts[];
  /** Secret with the client certificate (`tls.crt`, `tls.key`); empty on a plain cluster. */
  clientSecretName: string;
  /** CA certificates that clients should trust, PEM; empty on a plain cluster. */
  caBundle: string;
}

/** Receives the pods of the voters, once they are verified. */
type OnVoters = (pods: Compared[]) => void;

/**
 * Waits until the cluster matches the spec, seen from outside: every member answers with the intended scheme, is
 * registered under the intended URLs, and accepts no other connections. Throws `DeadlineError` with the differences.
 * See `inspectMembership` for `probeRefusals`.
 */
export function verifyMembership(
  cluster: Cluster,
  probeRefusals = true,
  onVoters?: OnVoters,
): Promise<MembershipFacts> {
  return awaitVerified(cluster, probeRefusals, onVoters).catch(async (error) => {
    throw await explainFailure(cluster, await withSplitAdvice(cluster, error));
  });
}

/** Like `verifyMembership`, for a cluster that no update has verified yet. */
export async function verifyFirstStart(cluster: KubeCluster, onVoters?: OnVoters): Promise<MembershipFacts> {
  await startMembers(cluster);
  return awaitVerified(cluster, true, onVoters).catch(async (error) => {
    throw await explainFailure(cluster, await explainStartTimeout(cluster, error));
  });
}

async function awaitVerified(cluster: Cluster, probeRefusals: boolean, onVoters?: OnVoters): Promise<MembershipFacts> {
  const look = async () => {
    cluster.forgetCredentials();
    const {
      reasons: all,
      facts,
      voters = [],
      changed,
      stamped,
      isCorrupt,
    } = await inspectMembership(cluster, probeRefusals);
    const reasons = all.filter((reason) => reason !== stamped);
    if (isCorrupt) throw new FatalError("ETCD_DATA_CORRUPT", reasons.join("; "));
    if (changed !== undefined) throw new FatalError("ETCD_CHANGED_EXTERNALLY", changed);
    if (reasons.length === 0 && stamped) cluster.ports.report.warn?.(stamped);
    if (reasons.length > 0 || !facts) return reasons.join("; ");
    onVoters?.(voters);
    return { done: facts };
  };
  return cluster.wait("ETCD_MEMBER_NOT_READY", "the members to be verified", look, { intervalMs: 500 });
}

/** The result of one inspection. */
export interface Inspection {
  /** All differences between the cluster and its spec. */
  reasons: string[];
  facts?: MembershipFacts;
  voters?: Compared[];
  /** Set if the workload was changed after the rollout, which waiting cannot fix. Repeats that entry of `reasons`. */
  changed?: string;
  /** Set if a tool such as Reloader has asked for new pods since the rollout. Repeats that entry of `reasons`. */
  stamped?: string;
  isCorrupt?: true;
}

/**
 * Whether something other than a rollout changed the template: its hash still matches the pod's, although the revisions
 * differ.
 */
function isChangedAfterRollout({ annotations }: LivePod, { templateAnnotations }: LiveWorkload): boolean {
  return annotations[TEMPLATE_HASH] === templateAnnotations[TEMPLATE_HASH];
}

function outdated(pod: LivePod, workload: LiveWorkload): string {
  const what = `${pod.name}: was created from a template other than the workload's current one`;
  if (!isChangedAfterRollout(pod, workload)) return `${what}; run the update again`;
  return `${what}; this one was changed after the rolling restart, by a transform or a policy of the program, or by hand. Exclude the workload from transforms and policies (the config has keys for its flags, variables, resources and image), and run the update again`;
}

/**
 * `probeRefusals` says whether to try the connections that members must refuse. The result depends on their flags, so it
 * cannot change while they run the template with which they were verified.
 */
export async function inspectMembership(cluster: Cluster, probeRefusals = true): Promise<Inspection> {
  const { spec } = cluster;
  cluster.prefetchCredentials();
  const verdict = await readHealth(cluster);
  if (!verdict.isHealthy) return { reasons: verdict.reasons, ...(verdict.isCorrupt && { isCorrupt: true }) };
  const { workload, pods } = verdict.seen!;
  const late = lateChange(workload, pods);
  const old = pods.filter((pod) => pod.revision !== workload.updateRevision && !late?.pods.includes(pod));
  const reasons = old.map((pod) => outdated(pod, workload));
  const byOthers = late && { [late.isStamp ? "stamped" : "changed"]: lateChangeText(workload, late) };
  reasons.push(...Object.values(byOthers ?? {}));
  const changed = old.find((pod) => isChangedAfterRollout(pod, workload));
  for (let ordinal = 0; ordinal < spec.replicas; ordinal++) {
    const name = memberName(spec, ordinal);
    const member = verdict.members.find((candidate) => candidate.name === name);
    const wanted = peerUrl(spec, ordinal, peerScheme(finalStage(spec)));
    if (!member) reasons.push(`${name}: is not in the member list`);
    else if (withoutPeerService(spec, ordinal, member.peerUrls).join() !== wanted) {
      reasons.push(`${name}: is registered as ${member.peerUrls.join(" and ")} instead of ${wanted}`);
    }
  }
  const left = verdict.members.filter((member) => (ordinalOf(spec, member) ?? 0) >= spec.replicas);
  reasons.push(
    ...left.map(
      ({ name, id }) => `${name || id}: is in the member list, but ${keyName("replicas")} is ${spec.replicas}`,
    ),
  );
  const bundle = spec.tls && early(readBundle(cluster));
  const revoked = early(checkRevocations(cluster, workload, pods));
  const access = probeRefusals ? await Promise.all(pods.map((pod) => checkAccess(cluster, pod))) : [];
  reasons.push(...access.flat(), ...(await revoked));
  const members = verdict.members
    .filter((member) => ordinalOf(spec, member) !== undefined)
    .map(({ name, id, peerUrls, clientUrls }) => ({ name, id, peerUrls, clientUrls }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  const facts = describe(cluster, members, await bundle);
  const voters = comparedOf(verdict.voters);
  return { reasons, facts, voters, ...(changed && { changed: outdated(changed, workload) }), ...byOthers };
}

/** The list can change while members run, so every inspection tries it. */
async function checkRevocations(cluster: Cluster, workload: LiveWorkload, pods: LivePod[]): Promise<string[]> {
  const readers = pods.filter(readsList);
  const list = readers.length > 0 && (await readRevocations(cluster, workload)).list;
  return list ? (await Promise.all(readers.map((pod) => enforcementFaults(cluster, pod, list)))).flat() : [];
}

interface Attempt {
  what: string;
  address: MemberAddress;
  admitted: boolean;
  target?: ProbeTarget;
}

/** Checks that a member accepts the intended connections and refuses all others. */
async function checkAccess(cluster: Cluster, pod: LivePod): Promise<string[]> {
  const reasons = await Promise.all(
    onEveryPort(cluster, await attempts(cluster, pod)).map(async ({ address, what, admitted, target }) => {
      const outcome = await cluster.ports.etcd.probe(address, CALL_DEADLINE_MS, target);
      if (outcome === (admitted ? "accepted" : "refused")) return [];
      return [`${pod.name}: ${what} is ${outcome}, and should be ${admitted ? "accepted" : "refused"}`];
    }),
  );
  return reasons.flat();
}

function onEveryPort({ spec }: Cluster, all: Attempt[]): Attempt[] {
  const port = spec.settings?.httpPort;
  if (port === undefined) return all;
  return all.flatMap((each): Attempt[] => [
    { ...each, target: { protocol: "grpc" } },
    { ...each, what: `${each.what} on port ${port}`, target: { protocol: "http", port } },
  ]);
}

async function attempts(cluster: Cluster, pod: LivePod): Promise<Attempt[]> {
  const { spec } = cluster;
  const base = { namespace: spec.namespace, pod: pod.name, host: pod.host ?? memberHost(spec, pod.ordinal) };
  const plaintext: Attempt = {
    what: "plaintext",
    address: { ...base, scheme: "http" },
    admitted: finalStage(spec).client !== "tls",
  };
  if (!spec.tls) return [plaintext];
  const { caBundle } = await cluster.loadCredentials();
  const anonymous: Attempt = {
    what: "TLS without a client certificate",
    address: { ...base, scheme: "https", credentials: { caBundle } },
    admitted: spec.tls.client.auth === "none",
  };
  return [plaintext, anonymous];
}

function describe({ spec }: Cluster, members: MemberFacts[], bundle: string | undefined): MembershipFacts {
  return {
    endpoints: endpointsOf(spec),
    members,
    clientSecretName: certificateOf(spec.tls, "client")?.secretName ?? "",
    caBundle: bundle ?? "",
  };
}
