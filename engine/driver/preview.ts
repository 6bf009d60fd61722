import {
  accessAfter,
  CodedError,
  ConfigError,
  changedCaProblems,
  type EtcdSpec,
  maintainsUsers,
  ownIssuerOf,
  same,
  terms,
} from "../../config";
import { claimSecret, secretsOf } from "../certificates";
import { ownIssuerProblems } from "../checks";
import { Cluster, early, type KubeCluster, refuse } from "../cluster";
import type { KubePorts } from "../ports";
import {
  checkAtStart,
  findRebuild,
  isTrustDue,
  joinHalves,
  overriding,
  type Preview,
  previewReadOnly,
  previewRollout,
  type RolloutRequest,
  readAhead,
  readOnlyPorts,
  rebuildLines,
  type TokenWork,
  withoutWorkload,
  withWaitingClients,
} from "../update";
import { planAccounts } from "../users";
import { type DriverPorts, viewOf } from "./access";
import * as firstHalf from "./first-half";
import { nearOutages, type Outage } from "./notice";
import { type PlanSummary, reportPlan } from "./plan";
import { renewalsOf } from "./renewals";
import { checkCopy } from "./secrets";
import { lastCasOf, previousOf, rebuilding, type WholeRequest } from "./state";
import { reportStatus } from "./status";
import * as users from "./users";
import { hasWork } from "./work";

interface PreviewRequest extends WholeRequest {
  /** Whether the account may only read. */
  isReadOnly: boolean;
  /** Whether the update follows, if there is anything to do. */
  isLastCheck?: boolean;
  /** Whether the cluster was created without a plan, which would have said who can connect. */
  isFirst: boolean;
  /** Whether the driver has work of its own, and the lines that describe it. */
  own: { hasWork: boolean; lines: string[] };
}

export interface UpdatePlan {
  first: firstHalf.Plan | undefined;
  second: Preview & { request: RolloutRequest };
  hasWork: boolean;
  /** As in `Finish`, if there is no work. */
  outages: Outage[];
}

/** Reports what Pulumi's resources would in a preview, and changes nothing. Throws if the update must not start. */
export async function previewUpdate(given: DriverPorts, request: PreviewRequest): Promise<UpdatePlan> {
  const { spec, isReadOnly, own } = request;
  const cluster = new Cluster(isReadOnly ? readOnlyPorts(given) : given, spec);
  if ("view" in given && !isReadOnly) void early(readAhead(cluster));
  const fresh = (): KubeCluster => new Cluster(isReadOnly ? readOnlyPorts(viewOf(given)) : viewOf(given), spec);
  const start = { cluster, previous: request.state.finished, isNew: false };
  const [rebuild] = await Promise.all([
    findRebuild(cluster, request, fresh),
    assertOwnNames(cluster, request.state.finished),
    checkAtStart("name known", start).then(() => checkAtStart("before any write", start)),
  ]);
  if (!rebuild) return previewRunning(cluster, request);
  const asNew = rebuilding(request, rebuild);
  const hidden = new Cluster(withoutWorkload(cluster.ports, rebuild), asNew.spec);
  const { first, second } = await previewHalves(hidden, asNew);
  // Refuses a missing password before anything is changed.
  if (maintainsUsers(spec) && !isReadOnly) await planAccounts(hidden.ports, spec, {});
  given.report.plan(rebuildLines(rebuild));
  await reportPlan(hidden, withWaitingClients(joinHalves(first, second), spec), {
    previous: previousOf(asNew),
    isPreview: true,
  });
  given.report.plan(own.lines);
  return { first, second, hasWork: true, outages: [] };
}

async function previewRunning(cluster: Cluster<DriverPorts>, request: PreviewRequest): Promise<UpdatePlan> {
  const { spec, state, isReadOnly, own } = request;
  const { finished: previous } = state;
  const { first, second } = await previewHalves(cluster, request);
  const summary = await reportPlan(cluster, joinHalves(first, second), {
    previous,
    isPreview: true,
    lastCas: lastCasOf(state),
  });
  if (request.isFirst) {
    const { notes, warnings } = accessAfter(undefined, previous);
    cluster.ports.report.plan(notes);
    for (const line of warnings) cluster.ports.report.warn(line);
  }
  cluster.ports.report.plan(own.lines);
  const changesUsers =
    maintainsUsers(spec) && (await showUsers(cluster, request, { ...summary, tokens: second.tokens }));
  const next = { spec, leaves: second.request.leaves, plan: summary.steps };
  const isDue =
    hasWork({ spec: previous, leaves: state.leaves }, next) ||
    Boolean(state.isRunning || own.hasWork || first?.isDue || changesUsers);
  const renewals = renewalsOf({ ...state, spec: previous }, second.request, summary.steps, second.trustRevision);
  const facts = { previous, hasPipeline: true, isPreview: true, isReadOnly, isLastCheck: request.isLastCheck };
  const { drift, outages } = await reportStatus(cluster, { ...facts, hasWork: isDue, renewals });
  return { first, second, hasWork: isDue || drift.length > 0, outages: nearOutages(outages) };
}

async function previewHalves(
  cluster: KubeCluster,
  request: PreviewRequest,
): Promise<Pick<UpdatePlan, "first" | "second">> {
  const { ports } = cluster;
  const { spec, owner, state, isReadOnly } = request;
  if (isReadOnly) {
    const isDue = isTrustDue(state.trust ?? {}, { spec, ...(await firstHalf.assume(ports, spec, state.trust)) });
    const hasFinalCas = !isDue && same(state.finished.tls, spec.tls);
    return { first: undefined, second: await previewSecondHalf(ports, request, hasFinalCas, true) };
  }
  const asked = { spec, owner, previous: previousOf(request), passwords: state.passwords };
  const first = spec.tls && formed(await firstHalf.preview(ports, asked, state.trust));
  return { first, second: formed(await previewSecondHalf(ports, request, !first?.isDue)) };
}

/** Throws if the update would overwrite someone else's Secret, or could not create its issuer. */
async function assertOwnNames({ ports, spec }: KubeCluster, previous: EtcdSpec): Promise<void> {
  const [issuer, before] = [ownIssuerOf(spec), ownIssuerOf(previous)];
  const changed =
    issuer && before?.generation === issuer.generation ? changedCaProblems(before, issuer, "tls.issuer") : [];
  if (changed.length > 0) throw new ConfigError(changed);
  if (issuer) refuse(await ownIssuerProblems(ports, issuer, "tls.issuer", same(before, issuer)));
  const known = secretsOf(previous).map(({ secretName }) => secretName);
  const added = secretsOf(spec).filter(({ secretName }) => !known.includes(secretName));
  await Promise.all(added.map((secret) => claimSecret(ports, secret)));
}

/** Only Pulumi can replace the workload of a cluster that has never formed. */
function formed<Half extends { startsOver?: unknown }>(half: Half): Half {
  if (!half.startsOver) return half;
  throw new CodedError(
    "ETCD_MEMBER_NOT_READY",
    `the members have not formed a cluster yet. Wait until they are ready. If their config keeps them from starting, correct it, delete ${terms().state}, apply again as a new cluster, and delete the pods`,
  );
}

/** Returns whether there may be steps. */
async function showUsers(
  cluster: Cluster<DriverPorts>,
  { state: { finished, passwords }, isReadOnly }: PreviewRequest,
  whole: PlanSummary & { tokens: TokenWork | undefined },
): Promise<boolean> {
  const { ports, spec } = cluster;
  const last = { spec: finished, secrets: passwords };
  const listing = { ...ports, report: underHeading(ports.report, "Steps for users:") };
  const { plan = [] } = isReadOnly
    ? users.assume(ports, spec, last)
    : await users.check(listing, spec, last, { whole, isPreview: true });
  if (plan === users.UNKNOWN_PLAN) ports.report.plan(plan);
  return plan.length > 0;
}

/** Pulumi shows these lines below their resource. Without a heading, they would look like finished steps. */
function underHeading(report: DriverPorts["report"], heading: string): DriverPorts["report"] {
  return overriding(report, {
    plan: (lines, steps) => report.plan(lines.length > 0 ? [heading, ...lines.map((line) => `  ${line}`)] : [], steps),
  });
}

/** `hasFinalCas`: whether the state has the trust bundle at the end of this update. */
export async function previewSecondHalf(
  ports: KubePorts,
  whole: WholeRequest,
  hasFinalCas: boolean,
  isReadOnly = false,
): Promise<UpdatePlan["second"]> {
  const { spec, owner, state } = whole;
  const { finished, pausedFrom } = state;
  const finalCas = hasFinalCas ? spec.tls && state.trust?.settled : undefined;
  const leaves = isReadOnly ? state.leaves : await givenLeaves(ports, spec);
  const renewed = leaves !== undefined && !same(state.leaves, leaves);
  const request = {
    spec,
    owner,
    isRebuilt: whole.isRebuilt,
    isRepair: whole.isRepair,
    passwords: state.passwords,
    finalCas,
    leaves,
    renewed,
    formerTls: pausedFrom ?? finished.tls,
  };
  return { ...(await (isReadOnly ? previewReadOnly : previewRollout)(ports, request, previousOf(whole))), request };
}

/** The fingerprints of the certificates of `tls.secrets`. */
async function givenLeaves(ports: KubePorts, spec: EtcdSpec): Promise<Record<string, string> | undefined> {
  const { tls } = spec;
  if (!tls?.secrets) return undefined;
  const entries = tls.certificates.map(async ({ alias }) => [alias, (await checkCopy(ports, spec, alias)).fingerprint]);
  return Object.fromEntries(await Promise.all(entries));
}
