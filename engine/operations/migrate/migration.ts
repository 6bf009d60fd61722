import {
  type CodedProblem,
  describeProblem,
  type EtcdSpec,
  isNewerMinor,
  keyName,
  minorOf,
  OLDEST_VERSION,
} from "../../../config";
import { finalStage, peerScheme } from "../../../manifests";
import { copyProblems, denialProblems } from "../../checks";
import {
  CALL_DEADLINE_MS,
  isMigrated,
  type KubeCluster,
  type KubeObservation,
  oldWorkload,
  ordinalOf,
  refuse,
  withFirstMember,
} from "../../cluster";
import { usedVolumes } from "../../data";
import type { PlanStep } from "../../plan";
import { expected, type LivePod, type LiveWorkload, type Member, tolerate } from "../../ports";
import { learnerProblem, planSize, sizePlanStep } from "../resize";
import { oldFlag } from "./old-flags";
import { type OldMember, type OldMembersState, oldMembers, planOldMembers } from "./old-members";
import { overlapProblems } from "./overlap";
import { hasVoted, mustResume, RESUME_STEP } from "./resumption";

/** Whether the first new member has yet to join the cluster of the StatefulSet that `migrate` names. */
export function joinsOld({ workload, size }: KubeObservation, spec: EtcdSpec): boolean {
  return workload !== undefined && size?.members === 0 && !isMigrated(workload, spec);
}

/** The cluster after the first new member has joined the old members. */
export function afterJoin(observation: KubeObservation, spec: EtcdSpec): KubeObservation {
  const others = (observation.members ?? []).filter((member) => ordinalOf(spec, member) === undefined);
  return withFirstMember(observation, finalStage(spec), others);
}

/** Plans the removal of the old members, if the config asks for it. `leader`: the leader after the preceding steps. */
export async function planRemoval(
  {
    cluster,
    workload,
    members = [],
    leader,
    pods,
  }: Pick<KubeObservation, "cluster" | "workload" | "members" | "leader" | "pods">,
  spec: EtcdSpec,
): Promise<PlanStep[]> {
  if (!spec.migrate?.removeOld || (workload && isMigrated(workload, spec))) return [];
  const whole = cluster.withSpec(spec);
  const old = await oldWorkload(cluster.ports.kube, spec);
  const left = oldMembers(members, await whole.oldPods(), spec);
  return planOldMembers({ members: left, pods: old?.replicas ?? 0, leader, candidates: pods }, spec);
}

/** Plans how the new members join the old StatefulSet's cluster. Throws `Refusal` if they cannot. */
export async function planMigration(cluster: KubeCluster): Promise<{ steps: PlanStep[]; notes: string[] }> {
  const { spec, ports } = cluster;
  if (await mustResume(cluster)) {
    const removal = spec.migrate!.removeOld ? planOldMembers(assumedMembers(await cluster.oldPods()), spec) : [];
    return { steps: [RESUME_STEP, ...removal], notes: migrationNotes(spec, spec.migrate!.removeOld === true) };
  }
  // Checked only before the workload exists, because the name cannot change once the migration has begun.
  refuse(await overlapProblems(cluster));
  const { steps } = planSize({ size: { members: 0, pods: 0 } }, spec);
  if (!(await hasCredentials(cluster))) {
    const pods = await cluster.oldPods();
    refuse(await podProblems(cluster, pods));
    refuse(await plaintextProblems(cluster, pods[0]!));
    const removal = spec.migrate!.removeOld ? planOldMembers(assumedMembers(pods), spec) : [];
    const notes = [...migrationNotes(spec, removal.length > 0), askedLater(spec)];
    return { steps: [...steps.map(sizePlanStep), ...removal], notes };
  }
  const { problems, members } = await joinProblems(cluster);
  refuse(problems);
  const status = await cluster.askAny([], (address) => ports.etcd.status(address, CALL_DEADLINE_MS));
  const leader = members.find(({ id }) => id === status.leader)?.name;
  const removal = await planRemoval({ cluster, members, pods: [], ...(leader && { leader }) }, spec);
  return { steps: [...steps.map(sizePlanStep), ...removal], notes: migrationNotes(spec, removal.length > 0) };
}

/** Before the first update with TLS, there is no client certificate to query the old members with. */
async function hasCredentials(cluster: KubeCluster): Promise<boolean> {
  return !cluster.spec.tls || (await cluster.loadCredentials().catch(tolerate("no-answer"))) !== undefined;
}

/** Members without TLS answer any client, so they can be detected without a certificate. */
async function plaintextProblems(cluster: KubeCluster, pod: LivePod): Promise<CodedProblem[]> {
  const answer = await cluster.status({ ...pod, annotations: {} }).catch(tolerate("no-answer"));
  return answer ? [refusal(cluster.spec, "its members have no TLS", withoutTlsAdvice())] : [];
}

/** Assumes one member per pod. */
function assumedMembers(pods: LivePod[]): OldMembersState {
  const members = pods.map(({ name, ordinal }) => ({ id: name, name, ordinal }));
  return { members: members.sort((a, b) => b.ordinal - a.ordinal), pods: pods.length };
}

function askedLater({ migrate }: EtcdSpec): string {
  return `the members of StatefulSet ${migrate!.statefulSet} can be queried only with the client certificate, which does not exist yet: the update issues it, and checks that they are compatible before it adds any member`;
}

/** Notes on the members of the old StatefulSet. */
export function migrationNotes({ migrate }: EtcdSpec, removes: boolean): string[] {
  const { statefulSet } = migrate!;
  if (removes)
    return [
      `clients that still use the members of StatefulSet ${statefulSet} fail from then on. Its PersistentVolumeClaims are kept`,
    ];
  return [
    `the members of StatefulSet ${statefulSet} stay in the cluster: do not delete them before an update with ${keyName("migrate.removeOld")} has removed them`,
  ];
}

const PATH = "etcd:migrate.statefulSet";
/** How long an update waits for the old members to answer. */
const ANSWER_DEADLINE_MS = 30_000;
const IMPOSSIBLE = "This cannot be migrated: restore a snapshot of it into the new cluster instead (docs/backups.md)";
function withoutTlsAdvice(): string {
  return `Leave ${keyName("tls")} out, and add it once they have left (${keyName("migrate.removeOld")})`;
}

function refusal({ migrate }: EtcdSpec, rule: string, fix: string): CodedProblem {
  return { code: "ETCD_MIGRATION_BLOCKED", path: PATH, value: migrate!.statefulSet, rule, fix };
}

/** Problems that prevent joining the old StatefulSet, as far as its Kubernetes objects show them. */
async function podProblems(cluster: KubeCluster, pods: LivePod[]): Promise<CodedProblem[]> {
  const { spec, ports } = cluster;
  const down = pods.filter(({ ready }) => !ready).map(({ name }) => name);
  const old = await oldWorkload(ports.kube, spec);
  if (down.length === 0 && pods.length > 0) return ownCertificateProblems(cluster, old);
  if (!old) {
    const rule = `there is no StatefulSet ${spec.namespace}/${spec.migrate!.statefulSet}`;
    return [refusal(spec, rule, "Set it to the name of the StatefulSet that runs etcd")];
  }
  const rule = `all its pods must be ready: ${down.join(", ") || "there is none"}`;
  return [
    refusal(
      spec,
      rule,
      `Fix them first (\`kubectl -n ${spec.namespace} describe pod NAME\`, \`kubectl -n ${spec.namespace} logs NAME\`)`,
    ),
  ];
}

/** No issuer can match members that sign their own certificates. */
async function ownCertificateProblems(cluster: KubeCluster, old: LiveWorkload | undefined): Promise<CodedProblem[]> {
  const isAutomatic = async (flag: string, urls: string): Promise<boolean> =>
    /^(1|t|true)$/i.test((await oldFlag(cluster, old, flag)) ?? "") &&
    /https:/.test((await oldFlag(cluster, old, urls)) ?? "");
  const found = await Promise.all([
    isAutomatic("auto-tls", "listen-client-urls"),
    isAutomatic("peer-auto-tls", "listen-peer-urls"),
  ]);
  return found.includes(true)
    ? [refusal(cluster.spec, "its members sign their own certificates (auto-tls)", IMPOSSIBLE)]
    : [];
}

/** The result of querying the old members. */
interface Joinable {
  /** Why the new members cannot join. */
  problems: CodedProblem[];
  /** The members, if there are no problems. */
  members: Member[];
}

/** Checks whether the new members can join the old StatefulSet's cluster. */
export async function joinProblems(cluster: KubeCluster): Promise<Joinable> {
  return findJoinable(cluster).catch((error: Error) => ({
    problems: [silence(cluster.spec, expected(error, "no-answer"))],
    members: [],
  }));
}

/** Like `joinProblems`, for an update. It retries, because the API server or a member may be briefly unreachable. */
export function awaitJoinable(cluster: KubeCluster): Promise<Joinable> {
  const what = `the members of StatefulSet ${cluster.spec.migrate!.statefulSet} to answer`;
  const explain = (error: Error) => describeProblem(silence(cluster.spec, expected(error, "no-answer")));
  return cluster.wait("ETCD_MIGRATION_BLOCKED", what, () => findJoinable(cluster).then((done) => ({ done }), explain), {
    deadlineMs: ANSWER_DEADLINE_MS,
  });
}

/** Throws if no member answers. */
async function findJoinable(cluster: KubeCluster): Promise<Joinable> {
  const { spec } = cluster;
  const pods = await cluster.oldPods();
  const found = await podProblems(cluster, pods);
  if (found.length === 0) found.push(...(await denialProblems(cluster, pods)));
  if (found.length > 0) return { problems: found, members: [] };
  const all = await cluster.members([]);
  // An interrupted update may have added the first member already.
  const members = all.filter((member) => ordinalOf(spec, member) === undefined);
  const { version } = await cluster.status(pods[0]!);
  const names = pods.map(({ name }) => name);
  const unfit = unfitProblem(spec, members, version);
  if (unfit) return { problems: [unfit], members: [] };
  const problems = [...foreignMemberProblems(spec, members, names), ...differences(spec, members, version)];
  problems.push(...(await copyProblems(cluster, pods)));
  const learners = members.filter(({ isLearner }) => isLearner);
  const learner = learnerProblem(spec, learners);
  if (learner) problems.push(refusal(spec, learner.rule, learner.fix));
  const used = await usedVolumes(cluster, all.length - members.length, (await cluster.workload())?.replicas ?? 0);
  return { problems: [...problems, ...used], members };
}

function silence(spec: EtcdSpec, { message }: Error): CodedProblem {
  const isSecure = peerScheme(finalStage(spec)) === "https";
  const how = isSecure ? `with the client certificate of ${keyName("tls")}` : "without TLS";
  const fix = isSecure
    ? `Use the CA that has signed their certificates as the issuer of ${keyName("tls")}. If they have no TLS: ${withoutTlsAdvice()}`
    : `If they have TLS, set ${keyName("tls")} with the CA that has signed their certificates as the issuer`;
  return refusal(spec, `its members must answer on port 2379 ${how}: ${message}`, fix);
}

/** Problems that no config can fix. The members are known to answer on the spec's client scheme. */
function unfitProblem(spec: EtcdSpec, members: Member[], version: string): CodedProblem | undefined {
  if (isNewerMinor(minorOf(OLDEST_VERSION), minorOf(version))) {
    const rule = `its members run etcd ${version}, and pulumi-etcd needs ${minorOf(OLDEST_VERSION)} or later`;
    return refusal(spec, rule, `Upgrade them to ${minorOf(OLDEST_VERSION)} first, one minor release at a time`);
  }
  // With `alsoPlaintext`, an answer does not show whether the old members use TLS for clients.
  if (!withOtherScheme(spec, members) || finalStage(spec).client === "bridge") return undefined;
  const [has, lacks] = spec.tls ? ["for clients", "between members"] : ["between members", "for clients"];
  return refusal(
    spec,
    `its members have TLS ${has}, but not ${lacks}, and new members have both or neither`,
    IMPOSSIBLE,
  );
}

/** A member whose peer URL scheme differs from that of the new members. */
function withOtherScheme(spec: EtcdSpec, members: Member[]): Member | undefined {
  const scheme = peerScheme(finalStage(spec));
  return members.find(({ peerUrls }) => peerUrls.some((url) => !url.startsWith(`${scheme}:`)));
}

/** Members outside the old StatefulSet would never be removed from the cluster. */
function foreignMemberProblems(spec: EtcdSpec, members: Member[], pods: string[]): CodedProblem[] {
  const others = members.filter(({ name }) => !pods.includes(name)).map(({ name, id }) => name || id);
  if (others.length === 0) return [];
  const rule = `all its etcd members must be its pods, but ${others.join(", ")} ${others.length === 1 ? "is" : "are"} not`;
  return [refusal(spec, rule, "Remove these members first (etcdctl member remove)")];
}

/** Old and new members must use the same protocol while they share a cluster. `version`: the version of the old members. */
function differences(spec: EtcdSpec, members: Member[], version: string): CodedProblem[] {
  const { statefulSet } = spec.migrate!;
  const scheme = peerScheme(finalStage(spec));
  const problems: CodedProblem[] = [];
  const other = withOtherScheme(spec, members);
  if (other)
    problems.push({
      code: "ETCD_MIGRATION_BLOCKED",
      path: "etcd:tls",
      value: spec.tls ? "set" : "absent",
      rule: `the members of StatefulSet ${statefulSet} are still in the cluster, and are reached by ${other.peerUrls.join(", ")}: ${scheme === "https" ? "they have no TLS" : "they have TLS"} between members`,
      fix: `${spec.tls ? `Leave ${keyName("tls")} out` : `Set ${keyName("tls")}`}, and change that once they have left (${keyName("migrate.removeOld")})`,
    });
  if (minorOf(version) !== minorOf(spec.version))
    problems.push({
      code: "ETCD_MIGRATION_BLOCKED",
      path: "etcd:version",
      value: spec.version,
      rule: `the members of StatefulSet ${statefulSet} are still in the cluster, and run etcd ${version}: all members must have the same minor release`,
      fix: `Set it to the newest ${minorOf(version)}, and change it once they have left (${keyName("migrate.removeOld")})`,
    });
  return problems;
}

/** Problems that block an update while the old members are still in the cluster. */
export async function followProblems(
  { cluster, workload, members = [] }: KubeObservation,
  spec: EtcdSpec,
  previous: EtcdSpec | undefined,
): Promise<CodedProblem[]> {
  const migrate = spec.migrate ?? previous?.migrate;
  if (!migrate || !workload || isMigrated(workload, { ...spec, migrate })) return [];
  if (members.length === 0)
    return spec.migrate && workload.replicas === 0 && (await hasVoted(cluster.withSpec(spec))) ? [stopped(spec)] : [];
  const pods = await cluster.withSpec({ ...spec, migrate }).oldPods();
  const old = oldMembers(members, pods, spec);
  if (old.length === 0) return spec.migrate && !previous && pods.some(({ ready }) => ready) ? [unrelated(spec)] : [];
  if (!spec.migrate) return [forgotten(migrate.statefulSet, old)];
  const listed = members.filter(({ id }) => old.some((each) => each.id === id));
  return differences(spec, listed, previous?.version ?? spec.version);
}

function stopped(spec: EtcdSpec): CodedProblem {
  const scale = `\`kubectl -n ${spec.namespace} scale ${spec.workload.kind.toLowerCase()} ${spec.name} --replicas=${spec.replicas}\``;
  const rule = "its members do not answer, and new members that have joined them have volumes, but no pods";
  return refusal(spec, rule, `Start these (${scale}), then run the update again`);
}

/** `removeOld` would stop an etcd whose data has not been copied. */
function unrelated(spec: EtcdSpec): CodedProblem {
  const rule = `its pods run, but are not in the cluster that is on the volumes of ${spec.name}`;
  return refusal(
    spec,
    rule,
    `If they have left it, scale that StatefulSet to 0. Otherwise choose another ${keyName("name")}`,
  );
}

function forgotten(statefulSet: string, old: OldMember[]): CodedProblem {
  const names = old.map(({ name }) => name).reverse();
  return {
    code: "ETCD_MIGRATION_BLOCKED",
    path: "etcd:migrate",
    rule: `is absent, but the members of StatefulSet ${statefulSet} are still in the cluster: ${names.join(", ")}`,
    fix: `Set ${keyName("migrate.statefulSet")} to ${statefulSet} again. To abort the migration, run pulumi destroy (docs/migrate.md). To complete it, set ${keyName("migrate.removeOld")} to true, and leave ${keyName("migrate")} out after that update`,
  };
}

/** Notes for a finished migration after the commit that set `removeOld` was reverted. */
export function leftForGoodNotes({ migrate }: EtcdSpec): string[] {
  if (!migrate || migrate.removeOld) return [];
  return [
    `the members of StatefulSet ${migrate.statefulSet} have left the cluster, and cannot come back: do not start them. Remove ${keyName("migrate")}, or set ${keyName("migrate.removeOld")} again`,
  ];
}
