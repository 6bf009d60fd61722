import { CodedError, codedProblem, type EtcdSpec, type LeafAlias, maintainsUsers, same } from "../../config";
import {
  backupAccountDrift,
  backupNote,
  bootstrapDrift,
  Cluster,
  claimDrift,
  closeBootstrap,
  deletedObjects,
  dueOf,
  early,
  type FoundTrustExpiry,
  guardBootstrap,
  inspectMembership,
  isMigrating,
  isStale,
  issuerWarnings,
  type KubeCluster,
  type LeafTerm,
  lastBackup,
  leaveMigration,
  markVolumes,
  nearOutages,
  Refusal,
  readableLifetimes,
  readCertificateLifetimes,
  reconcilePeerServices,
  removeBackupAccount,
  reportTrustExpiry,
  supportingObjectsOf,
  tolerate,
  trustOutputs,
  verifyFirstStart,
  verifyMembership,
} from "../../engine";
import { finalStage, type KubeObject } from "../../manifests";
import type { NearOutages } from "../state/outputs";
import { configProtectsMigration, holder } from "./access";
import { type CommonInputs, viewOf } from "./base";
import { deleteMarks, mark, readMarks } from "./migration-marks";
import type { ProviderPorts } from "./ports";
import { previewOutputs } from "./predicted-outputs";
import type { KubeMethods } from "./read-only";
import type { Session } from "./session";

interface MembershipInputs extends CommonInputs {
  spec: EtcdSpec;
  /** When the last rollout ended. The cluster is verified after every rollout. */
  rolloutCompletedAt: string;
  /** Set by `check`: how the cluster has drifted from an unchanged spec. */
  drift?: string[];
  /** Identifies this instance of the resource during a migration. Absent in the state of earlier releases. */
  instance?: string;
  /** The certificates whose files the program has copied with `client().files()`. */
  copied?: LeafAlias[];
  /** Set by `check`: when trust expires, as of this check. */
  horizon?: FoundTrustExpiry | undefined;
  /** An output: when trust expires, as of the last update or refresh. */
  trustHoldsUntil?: string;
  /** An output: imminent outages that the last update found and did not prevent. */
  outages?: NearOutages;
}

/** Verifies the cluster through its client ports, and provides the component's outputs. */
export const membership: KubeMethods<MembershipInputs> = {
  id: ({ spec }) => `${spec.namespace}/${spec.name}`,

  async check(ports, olds, news, session) {
    if (willVerify(olds, news, session)) return checkObjects(ports, olds, news, session);
    const cluster = new Cluster(ports, news.spec);
    const lifetimes = early(readableLifetimes(cluster));
    const found = await checkObjects(ports, olds, news, session, lifetimes);
    const issuers = early(failingIssuers(cluster));
    const { outages, horizon } = await reportTrustExpiry(ports, news, await lifetimes, issuers);
    if (!news.dryRun) session.command.logOf(news.resourceUrn)?.setDue(dueOf(ports, news, await lifetimes));
    const reasons = await findDrift(cluster);
    // Pulumi truncates long inputs, so also log the reasons as warnings. The plan already reports a missing workload.
    if (reasons.length > 0 && (await cluster.workload())) for (const reason of reasons) ports.report.warn(reason);
    const objects = await Promise.all([
      bootstrapDrift(cluster),
      claimDrift(cluster),
      backupAccountDrift(cluster),
      issuers,
    ]);
    return { ...found, horizon, drift: [...found.drift, ...reasons, ...outages, ...objects.flat()] };
  },

  checkReadOnly: checkObjects,

  inputsWithoutPlan: () => ({ drift: [] }),

  // Also update if the stored dates are stale or an outage was recorded, so that neither they nor the alert built from
  // them outlive a problem that has been fixed.
  diff: (olds, news) =>
    needsVerification(olds, news) ||
    (news.drift ?? []).length > 0 ||
    olds.outages !== undefined ||
    isStale(olds.trustHoldsUntil, news.horizon),

  isLast: ({ spec }) => !maintainsUsers(spec),

  async apply(ports, olds, { spec, copied, resourceUrn }, { whole, command }) {
    const cluster = new Cluster(ports, spec);
    const log = command.logOf(resourceUrn);
    log?.progress(olds.spec ? "checking the members" : "starting the members");
    // Members without a bootstrap ConfigMap cannot start, so the verification would fail.
    await guardBootstrap(cluster, finalStage(spec).peer);
    const facts = olds.spec
      ? await verifyMembership(cluster, !isOnlyRotated(olds.spec, spec))
      : await verifyFirstStart(cluster);
    log?.done(`${olds.spec ? "check" : "start and check"} ${facts.members.map(({ name }) => name).join(", ")}`);
    // Report failing issuers only in an update without steps, so that an update that repairs something can succeed.
    const asksIssuers = !whole?.steps.length && same(olds.spec, spec);
    // `early` starts these reads now. An error surfaces only where the result is awaited.
    const outlook = early(
      cluster.retry("the dates of certificates and snapshots", () => {
        const viewed = new Cluster(viewOf(ports), spec);
        const read = readCertificateLifetimes(viewed);
        return Promise.all([
          timeDependentOutputs(viewed, read),
          readableLifetimes(viewed, read),
          asksIssuers ? failingIssuers(viewed) : [],
        ]);
      }),
    );
    const deleted = early(
      cluster.retry("the Services to be read", () => deletedObjects(ports, supportingObjectsOf(spec))),
    );
    // Every member has been seen running, so from here on no member may start without data.
    await closeBootstrap(cluster);
    await markVolumes(cluster);
    await removeBackupAccount(cluster);
    const missing = await deleted;
    if (missing.length > 0) throw new CodedError("ETCD_CHANGED_EXTERNALLY", missing.join("\n"));
    const verified = (await reconcilePeerServices(cluster, facts.members, olds.spec, holder))
      ? await verifyMembership(cluster, false)
      : facts;
    const [dated, lifetimes, issuers] = await outlook;
    log?.setDue(dueOf(ports, { spec, copied }, lifetimes));
    const near = [...issuers, ...nearOutages(spec, lifetimes, ports.clock.now())];
    const outputs = { drift: [], ...verified, ...dated, ...reportOutages(ports, near, same(olds.spec, spec)) };
    if (spec.migrate) return { ...outputs, instance: await mark(ports, spec, "membership", olds.instance) };
    if (!olds.spec || olds.spec.migrate) await deleteMarks(ports, spec);
    return outputs;
  },

  /**
   * Takes the members out of an unfinished migration. Pulumi deletes this resource before the workload, even if the
   * state has no Migration resource.
   */
  async delete(ports, { spec, instance }) {
    if (!(await isMigrating(ports, spec))) return;
    const marks = await readMarks(ports, spec);
    if (marks?.membership !== undefined && marks.membership !== instance) return;
    // In state from earlier releases, no protected resource is deleted before this one, so enforce `protect` here.
    if (!marks && configProtectsMigration())
      throw new Refusal([
        codedProblem(
          "ETCD_MIGRATION_BLOCKED",
          "protect",
          true,
          "the migration is protected",
          "To abort it, set this to false",
        ),
      ]);
    await leaveMigration(ports, spec, holder);
  },

  /** A refresh updates the dates: cert-manager renews certificates between updates, and snapshots are taken. */
  read: async (ports, outputs) => ({ ...outputs, ...(await timeDependentOutputs(new Cluster(ports, outputs.spec))) }),
};

/** The part of the check that queries no member. `lifetimes`: see `previewOutputs`. */
async function checkObjects(
  ports: ProviderPorts,
  olds: Partial<MembershipInputs>,
  news: MembershipInputs,
  session: Session,
  lifetimes?: Promise<LeafTerm[]>,
): Promise<{ drift: string[] }> {
  const verifies = willVerify(olds, news, session);
  const predicted = early(previewOutputs(new Cluster(ports, news.spec), session.predictedOutputs, lifetimes));
  const [deleted] = await Promise.all([
    verifies && !news.dryRun ? [] : reportDeleted(ports, olds.spec, news.spec),
    news.dryRun && reportBackup(ports, news.spec),
  ]);
  return { ...(await predicted), drift: verifies ? [] : deleted };
}

function willVerify(olds: Partial<MembershipInputs>, news: MembershipInputs, session: Session): boolean {
  return !session.onlyReconnects && needsVerification(olds, news);
}

/** Warns about objects deleted outside Pulumi. Skips objects that are new in this config, as a preview creates none. */
async function reportDeleted(ports: ProviderPorts, last: EtcdSpec | undefined, spec: EtcdSpec): Promise<string[]> {
  const nameOf = ({ kind, metadata }: KubeObject): string => `${kind} ${metadata.name}`;
  const known = last ? supportingObjectsOf(last).map(nameOf) : [];
  const lines = await deletedObjects(
    ports,
    supportingObjectsOf(spec).filter((object) => known.includes(nameOf(object))),
  );
  for (const line of lines) ports.report.warn(line);
  return lines;
}

/** The outputs that change between updates: when certificates expire, and when the last snapshot was taken. */
async function timeDependentOutputs(cluster: KubeCluster, lifetimes?: Promise<LeafTerm[]>): Promise<object> {
  const [trust, last] = await Promise.all([trustOutputs(cluster, lifetimes), lastBackup(cluster)]);
  return { ...trust, lastBackup: last };
}

/** Warns if snapshots are missing: that matters most before an update. */
async function reportBackup(ports: ProviderPorts, spec: EtcdSpec): Promise<void> {
  const note = await backupNote(new Cluster(ports, spec));
  if (note !== undefined) ports.report.warn(note);
}

/** Whether there was a rollout since the last verification, or the spec has changed. */
function needsVerification(olds: Partial<MembershipInputs>, news: MembershipInputs): boolean {
  return olds.rolloutCompletedAt !== news.rolloutCompletedAt || !same(olds.spec, news.spec);
}

/** Whether only `tls.rotate` changed. That changes no flag, so members still reject the same connections as before. */
function isOnlyRotated(before: EtcdSpec | undefined, spec: EtcdSpec): boolean {
  const [old, now] = [before?.tls, spec.tls];
  if (!old || now?.rotate === undefined || old.rotate === now.rotate) return false;
  return same({ ...before, tls: { ...old, rotate: now.rotate } }, spec);
}

/** Checks several times, because a problem that lasts only a few seconds is not drift. */
async function findDrift(cluster: Cluster): Promise<string[]> {
  let reasons: string[] = [];
  for (let attempt = 0; attempt < 4; attempt++) {
    if (attempt > 0) await cluster.ports.clock.sleep(1500);
    ({ reasons } = await inspectMembership(cluster, false));
    if (reasons.length === 0) return [];
  }
  return reasons;
}

/** Issuers that cannot sign count as drift. Rollout prints the warnings about them. */
async function failingIssuers(cluster: KubeCluster): Promise<string[]> {
  return (await issuerWarnings(cluster).catch(tolerate("forbidden"))) ?? [];
}

/**
 * The `outages` output makes the program fail, so that a scheduled update alerts someone. An update that changes the
 * config only warns.
 */
function reportOutages(ports: ProviderPorts, lines: string[], isUnchanged: boolean): { outages?: NearOutages } {
  if (lines.length > 0 && isUnchanged) return { outages: { at: ports.clock.machine(), lines } };
  for (const line of lines) ports.report.warn(line);
  return {};
}
