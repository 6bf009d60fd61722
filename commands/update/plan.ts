import {
  CodedError,
  ConfigError,
  certificateName,
  changedCaProblems,
  type EtcdSpec,
  issuerName,
  maintainsUsers,
  ownCertificates,
  ownIssuerOf,
  same,
} from "../../config";
import {
  backupNote,
  bootstrapDrift,
  type CertificateSecret,
  Cluster,
  claimDrift,
  claimSecret,
  early,
  inspectMembership,
  issuerWarnings,
  joinHalves,
  type KubeCluster,
  overriding,
  ownIssuerProblems,
  planAccounts,
  printWarnings,
  Refusal,
  readAhead,
  readableLifetimes,
  reportTrustExpiry,
  reportUsers,
  summarizePlan,
  summaryLines,
  tolerate,
  UNKNOWN_USER_STEPS,
  warnOfKnownBugs,
} from "../../engine";
import { type FirstHalf, previewFirstHalf, previewSecondHalf, type SecondHalf } from "./halves";
import { objectLines } from "./objects";
import type { UpdatePorts } from "./ports";
import type { Start } from "./start";

export interface Plan {
  first: FirstHalf | undefined;
  second: SecondHalf;
  hasWork: boolean;
  /** Certificates that expire soon, and that no update renews. */
  outages: string[];
}

/** Prints the plan that `pulumi preview` would print, and changes nothing. Throws if the update must not start. */
export async function showPlan(ports: UpdatePorts, spec: EtcdSpec, { record, lock, objects }: Start): Promise<Plan> {
  const { report } = ports;
  const { finished: previous } = record;
  const cluster = new Cluster(ports, spec);
  if (ports.view) void early(readAhead(cluster));
  await assertOwnNames(cluster, previous);
  const first = spec.tls && (await previewFirstHalf(ports, spec, record));
  assertFormed(first);
  const second = await previewSecondHalf(
    ports,
    spec,
    record,
    first?.isDue ? undefined : spec.tls && record.trust?.settled,
  );
  assertFormed(second);
  const summary = summarizePlan(joinHalves(first, second), previous, spec);
  const changed = objectLines(spec, objects);
  report.plan([
    ...summaryLines(summary, previous, spec),
    ...(changed.length > 0 ? ["Objects:"] : []),
    ...changed.map((line) => `  ${line}`),
  ]);
  printWarnings(report, summary, true);
  await warnOfKnownBugs(cluster, { previous, steps: summary.steps });
  const changesUsers =
    maintainsUsers(spec) && (await showUsers(cluster, { record }, { ...summary, tokens: second.tokens }));
  const isNew = record.isRunning || !same(previous, spec) || !same(lock.spec, spec) || second.request.renewed;
  const isDue = isNew || first?.isDue || summary.steps.length + changed.length > 0 || changesUsers;
  const [drift, outages] = await Promise.all([isDue ? [] : showDrift(cluster), isNew ? [] : showDates(cluster)]);
  return { first, second, hasWork: Boolean(isDue) || drift.length > 0, outages };
}

/** The Secrets of the certificates, and that of the CA. */
export function secretsOf(spec: EtcdSpec): CertificateSecret[] {
  const { namespace } = spec;
  const issuer = ownIssuerOf(spec);
  const ca = issuer ? [{ namespace, secretName: issuerName(issuer), certificateName: issuerName(issuer) }] : [];
  const leaves = ownCertificates(spec.tls).map(({ alias, secretName }) => ({
    namespace,
    secretName,
    certificateName: certificateName(spec, alias),
  }));
  return [...leaves, ...ca];
}

/** Throws if the update would overwrite someone else's Secret, or could not create its issuer. */
async function assertOwnNames({ ports, spec }: KubeCluster, previous: EtcdSpec): Promise<void> {
  const [issuer, before] = [ownIssuerOf(spec), ownIssuerOf(previous)];
  const changed =
    issuer && before?.generation === issuer.generation ? changedCaProblems(before, issuer, "tls.issuer") : [];
  if (changed.length > 0) throw new ConfigError(changed);
  const problems = issuer ? await ownIssuerProblems(ports, issuer, "tls.issuer", same(before, issuer)) : [];
  if (problems.length > 0) throw new Refusal(problems);
  const known = secretsOf(previous).map(({ secretName }) => secretName);
  const added = secretsOf(spec).filter(({ secretName }) => !known.includes(secretName));
  await Promise.all(added.map((secret) => claimSecret(ports, secret)));
}

function assertFormed(half: { startsOver?: unknown } | undefined): void {
  if (!half?.startsOver) return;
  throw new CodedError(
    "ETCD_MEMBER_NOT_READY",
    "the members have not formed a cluster yet. Wait until they are ready. If their config keeps them from starting, correct it, delete the lock file, apply again as a new cluster, and delete the pods",
  );
}

/** Returns whether there may be steps. */
async function showUsers(
  cluster: Cluster<UpdatePorts>,
  { record }: Pick<Start, "record">,
  whole: Parameters<typeof reportUsers>[2]["whole"],
): Promise<boolean> {
  const { ports, spec } = cluster;
  const last = { spec: record.finished, secrets: record.passwords };
  const found = await planAccounts(ports, spec, last).catch(tolerate("no-answer"));
  if (!found) ports.report.plan([UNKNOWN_USER_STEPS]);
  const listing = new Cluster({ ...ports, report: underHeading(ports.report, "Steps for users:") }, spec);
  return !found || (await reportUsers(listing, found, { previous: last.spec, whole, isPreview: true })).length > 0;
}

/** Pulumi shows these lines below their resource. Without a heading, they would look like finished steps. */
function underHeading(report: UpdatePorts["report"], heading: string): UpdatePorts["report"] {
  return overriding(report, {
    plan: (lines, steps) => report.plan(lines.length > 0 ? [heading, ...lines.map((line) => `  ${line}`)] : [], steps),
  });
}

/** How a cluster differs from its unchanged config. */
async function showDrift(cluster: Cluster<UpdatePorts>): Promise<string[]> {
  const [{ reasons }, ...objects] = await Promise.all([
    inspectMembership(cluster, false),
    bootstrapDrift(cluster),
    claimDrift(cluster),
  ]);
  const drift = [...reasons, ...objects.flat()];
  cluster.ports.report.plan(drift);
  return drift;
}

async function showDates(cluster: Cluster<UpdatePorts>): Promise<string[]> {
  const { ports, spec } = cluster;
  const failing = early(issuerWarnings(cluster));
  const [lifetimes, backup] = await Promise.all([readableLifetimes(cluster), backupNote(cluster)]);
  if (backup !== undefined) ports.report.warn(backup);
  const { outages } = await reportTrustExpiry(ports, { spec, dryRun: true }, lifetimes, failing);
  return [...(await failing), ...outages];
}
