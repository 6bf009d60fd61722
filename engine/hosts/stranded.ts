import {
  type CodedProblem,
  certificateOf,
  codedProblem,
  type EtcdSpec,
  hostNames,
  type OperationKind,
} from "../../config";
import { FOREIGN_TEMPLATE, PLAIN, stageOf, TRUST_REVISION, trustRevision } from "../../manifests";
import type { Action } from "../action";
import { assertAuthentication } from "../checks";
import {
  awaitTemplate,
  type HostsCluster,
  type Journal,
  observe,
  readBundle,
  readRevisions,
  startedBundle,
  writeBundle,
} from "../cluster";
import { withAdvice } from "../data";
import { stopMember } from "../members";
import type { PlanStep, RollingRestart } from "../plan";
import { type HostFacts, type LivePod, tolerate } from "../ports";
import { CannotStart, FailureWatch, renderStage, rollingStep } from "../restarts";
import { isAccepted, union, withoutExpired } from "../x509";
import { type HostsWork, UNFINISHED } from "./actions";
import { namesOf } from "./health";
import { foldersOf, writeLeaf } from "./tls";

/*
 * Rescues members that run under somebody else's unit and that a rolling restart cannot reach: their certificates have
 * expired, or an installer has given them files that the cluster no longer trusts. They restart on this package's unit
 * without the health check, and keep their data.
 */

interface Rescue {
  /** In restart order. */
  members: LivePod[];
  /** Whether the other members are not a majority, so that a restarted member may have no peer to connect to. */
  pauses: boolean;
  rolling: RollingRestart;
  /** The members that need new certificates first. */
  expired: LivePod[];
}

/** If members cannot be queried, their logs must prove that they belong to one cluster. */
export function oneClusterProblems({ hosts }: EtcdSpec, facts: HostFacts[]): CodedProblem[] {
  const refusal = (code: CodedProblem["code"], rule: string, fix: string): CodedProblem[] => [
    codedProblem(code, "hosts", undefined, `the certificates have expired, but ${rule}`, fix),
  ];
  const unknown = facts.filter(({ clusterId, memberId }) => !clusterId || !memberId);
  if (unknown.length > 0)
    return refusal(
      "ETCD_HOST_MISMATCH",
      `${namesOf(unknown)} has no readable etcd log in ${hosts!.dataDir}`,
      "Check that these are the right machines, with their disks mounted",
    );
  const ids = (key: "clusterId" | "memberId"): string =>
    facts.map((host) => `${host.name} has ${host[key]}`).join(", ");
  const fix = "List only the hosts of one cluster, each once";
  if (new Set(facts.map(({ clusterId }) => clusterId)).size > 1)
    return refusal("ETCD_TWO_CLUSTERS", `the hosts have the data of different clusters: ${ids("clusterId")}`, fix);
  if (new Set(facts.map(({ memberId }) => memberId)).size < facts.length)
    return refusal("ETCD_HOST_MISMATCH", `two hosts have the data of the same member: ${ids("memberId")}`, fix);
  return [];
}

/** If there are stranded members, the preview ends here, and the result is the kind of the update. */
export const rescueStranded: Action<HostsWork, OperationKind | undefined> = {
  sharesReads: true,
  readOnly: "skip",

  async plan(_, work) {
    const rescue = await findRescue(work);
    if (!rescue) return { result: undefined };
    const steps = [...rescue.members.map((pod) => restartStep(rescue, pod)), FURTHER];
    const cost = rescue.pauses ? ". Writes pause until a majority has restarted" : "";
    const note = `${namesOf(rescue.members)}: restarted without a health check, with valid certificates and the same data${cost}`;
    return { steps, notes: [note, UNFINISHED], mends: true, result: "template" };
  },

  async run(running, work) {
    const rescue = await findRescue(work);
    if (!rescue) return undefined;
    const { cluster } = work;
    if (rescue.expired.length > 0) await renew(work, rescue);
    await restartAll(cluster, rescue, running.journal);
    // Their previous units would bring back the certificates that have expired.
    await cluster.ports.hosts.forgetPrevious(rescue.expired.map(({ name }) => name));
    const { cluster: serving, pods } = await observe(cluster);
    await assertAuthentication(serving, pods);
    running.forget();
    return undefined;
  },
};

const FURTHER: PlanStep = { kind: "further", mayRestart: true };

function restartStep({ rolling, pauses, members }: Rescue, { name, stranded }: LivePod): PlanStep {
  const purposes = [{ kind: stranded === "overwritten" ? "take-over" : "repair" } as const];
  const voters = pauses ? members.length : undefined;
  return {
    ...rollingStep(rolling, { kind: "restart", member: name }),
    purposes,
    pauses,
    ...(voters ? { voters } : { isDown: true }),
  };
}

async function findRescue({ cluster, request, presence }: HostsWork): Promise<Rescue | undefined> {
  if (!presence.facts.some(({ isForeign, isOverwritten }) => isForeign || isOverwritten)) return undefined;
  const pods = await cluster.pods();
  const hasData = ({ name }: LivePod): boolean => presence.facts.some((host) => host.name === name && host.hasData);
  const stranded = pods.filter((pod) => pod.stranded && hasData(pod)).reverse();
  if (stranded.length === 0) return undefined;
  const expired = stranded.filter((pod) => pod.stranded === "expired");
  // Restart these first, because an interrupted update resumes here only while an expired member is left.
  const refusing = expired.length > 0 ? await refusingNewLeaves(cluster, request, pods) : [];
  const members = [...refusing, ...stranded];
  const to = stageOf(stranded[0]!.annotations) ?? PLAIN;
  const pauses = 2 * members.length >= cluster.spec.replicas;
  return { members, pauses, expired, rolling: { reason: "repair", number: 1, of: 1, to } };
}

/** The members that have valid certificates but do not trust the CA of the new certificates. */
async function refusingNewLeaves(
  cluster: HostsCluster,
  { leaves }: HostsWork["request"],
  pods: LivePod[],
): Promise<LivePod[]> {
  const revisions = await readRevisions(cluster);
  const accepts = ({ annotations }: LivePod): boolean => {
    const bundle = annotations[TRUST_REVISION] ? startedBundle(revisions, annotations) : undefined;
    const now = cluster.ports.clock.now();
    return Object.values(leaves).every(({ certificate }) => isAccepted(certificate, [bundle ?? ""], now));
  };
  return pods.filter((pod) => pod.revision === FOREIGN_TEMPLATE && !pod.stranded && !accepts(pod));
}

/** Writes the new certificates beside the expired ones, and a unit that reads them and trusts every CA that is still valid. */
async function renew({ cluster, request }: HostsWork, { expired, rolling }: Rescue): Promise<void> {
  const { spec, ports } = cluster;
  const { liveTls: tls } = await observe(cluster);
  const bundle = union(request.ca!, withoutExpired(await readBundle(cluster), ports.clock.now()));
  await writeBundle(cluster, bundle);
  const others = hostNames(spec).filter((name) => !expired.some((pod) => pod.name === name));
  for (const folder of foldersOf({ tls })) {
    const { alias } = tls!.certificates.find(({ secretName }) => secretName === folder)!;
    await writeLeaf(cluster, folder, request.leaves[certificateOf(spec.tls, alias)!.secretName]!, others);
  }
  const rendering = { spec, owner: request.owner, tls: tls!, trustRevision: trustRevision(bundle) };
  await ports.members.setTemplate(renderStage(rendering, rolling.to, true));
}

async function restartAll(cluster: HostsCluster, rescue: Rescue, journal: Journal): Promise<void> {
  const { members, pauses, rolling } = rescue;
  const workload = await awaitTemplate(cluster);
  const failures = new FailureWatch(cluster);
  /** Fails the update if a member cannot start with this package's unit, so that the other members keep their old units. */
  const awaitMembers = (what: string, isLate: (pod: LivePod) => boolean | Promise<boolean>): Promise<void> =>
    cluster.wait("ETCD_MEMBER_NOT_READY", what, async () => {
      const pods = await cluster.pods();
      const areLate = await Promise.all(pods.map(isLate));
      const late = pods.filter((_, index) => areLate[index]);
      const failed = failures.definite(late);
      if (failed.length > 0) throw new CannotStart(cluster, failed);
      return late.length === 0
        ? { done: undefined }
        : late.map((pod) => `${pod.name}: ${withAdvice(cluster, pod)}`).join("; ");
    });
  journal.beginRollingRestart(
    rolling,
    members.map(({ name }) => name),
  );
  for (const [index, pod] of members.entries()) {
    const { name } = pod;
    // The member may still vote over connections that were opened before the expiry.
    if (!pauses && (pod.ready || pod.stranded === "expired"))
      await awaitMembers("the other members to be ready", (each) => !each.ready && !each.stranded);
    const step = restartStep(rescue, pod);
    journal.beginRestart(step, index + 1, members.length);
    const started = cluster.ports.clock.monotonic();
    await cluster.wait(
      "ETCD_RESTART_BLOCKED",
      `the restart of ${name}`,
      async () => {
        const now = (await cluster.pods()).find((each) => each.name === name);
        if (now && now.revision !== FOREIGN_TEMPLATE) return { done: undefined };
        if (now) await stopMember(cluster, { reason: "trust-repair-with-pause", pod: now, workload });
        return "it still has its previous unit";
      },
      { soon: true },
    );
    // Its metrics port answers before it has found other members.
    await awaitMembers(
      `${name} to run again`,
      async (each) =>
        each.name === name && (!each.running || !(await cluster.publicStatus(each).catch(tolerate("no-answer")))),
    );
    const durationMs = Math.round(cluster.ports.clock.monotonic() - started);
    journal.note(step, "RestartEtcdPods", "", { member: name, durationMs, wasLeader: false });
  }
  await awaitMembers(
    "the members to serve again",
    ({ name, ready }) => !ready && members.some((pod) => pod.name === name),
  );
}
