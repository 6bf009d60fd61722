import { CodedError, codedProblem, type EtcdSpec } from "../../config";
import { finalStage, type KubeObject } from "../../manifests";
import {
  backupAccountDrift,
  backupNote,
  bootstrapDrift,
  Cluster,
  claimDrift,
  closeBootstrap,
  deletedObjects,
  early,
  guardBootstrap,
  horizonNote,
  inspectMembership,
  isMigrating,
  issuerWarnings,
  type KubeCluster,
  lastBackup,
  leaveMigration,
  markVolumes,
  nearOutages,
  Refusal,
  readBundle,
  readTerms,
  removeBackupAccount,
  settlePeerServices,
  surroundingsOf,
  tolerate,
  trustOutputs,
  unrenewedNote,
  verifyFirstStart,
  verifyMembership,
} from "../../rollout";
import type { NearOutages } from "../state/outputs";
import { same } from "../state/same";
import { configProtectsMigration, holder } from "./access";
import { type CommonInputs, type Methods, viewOf } from "./base";
import { deleteMarks, mark, readMarks } from "./migration-marks";
import type { ProviderPorts } from "./ports";

interface MembershipInputs extends CommonInputs {
  spec: EtcdSpec;
  /** When the last rollout ended. The cluster is verified after every rollout. */
  rolloutCompletedAt: string;
  /** Found by `check`: how the cluster differs from an unchanged spec. */
  drift?: string[];
  /** Identifies this instance of the resource during a migration. Absent in the state of earlier releases. */
  instance?: string;
}

/** Verifies the cluster through its client ports, and provides the component's outputs. */
export const membership: Methods<MembershipInputs, ProviderPorts> = {
  id: ({ spec }) => `${spec.namespace}/${spec.name}`,

  async check(ports, olds, news, session) {
    const isKept = session.onlyReconnects;
    const verifies = !isKept && needsVerification(olds, news);
    const [deleted] = await Promise.all([
      verifies && !news.dryRun ? [] : reportDeleted(ports, olds.spec, news.spec),
      news.dryRun && reportBackup(ports, news.spec),
    ]);
    if (verifies) return { drift: [] };
    const cluster = new Cluster(ports, news.spec);
    if (ports.isReadOnly) return { ...(isKept && { caBundle: await readBundle(cluster) }), drift: deleted };
    const issuers = early(deadIssuers(cluster));
    const outages = await reportHorizon(ports, news, issuers);
    const reasons = await findDrift(cluster);
    // Pulumi cuts long values off. The plan explains a missing workload.
    if (reasons.length > 0 && (await cluster.workload())) for (const reason of reasons) ports.report.warn(reason);
    const objects = await Promise.all([
      bootstrapDrift(cluster),
      claimDrift(cluster),
      backupAccountDrift(cluster),
      issuers,
    ]);
    return {
      ...(isKept && { caBundle: await readBundle(cluster) }),
      drift: [...deleted, ...reasons, ...outages, ...objects.flat()],
    };
  },

  diff: (olds, news) => needsVerification(olds, news) || (news.drift ?? []).length > 0,

  async apply(ports, olds, { spec }, { whole }) {
    const cluster = new Cluster(ports, spec);
    // Members without a bootstrap ConfigMap cannot start, so the verification would fail.
    await guardBootstrap(cluster, finalStage(spec).peer);
    const facts = olds.spec
      ? await verifyMembership(cluster, !isOnlyRotated(olds.spec, spec))
      : await verifyFirstStart(cluster, holder);
    const dated = early(
      cluster.retry("the dates of certificates and snapshots", () => datedOutputs(new Cluster(viewOf(ports), spec))),
    );
    const outages = early(findOutages(ports, olds.spec, spec, !whole?.steps.length));
    const deleted = early(cluster.retry("the Services to be read", () => deletedObjects(ports, surroundingsOf(spec))));
    await closeBootstrap(cluster);
    await markVolumes(cluster);
    await removeBackupAccount(cluster);
    const missing = await deleted;
    if (missing.length > 0) throw new CodedError("ETCD_CHANGED_EXTERNALLY", missing.join("\n"));
    const settled = (await settlePeerServices(cluster, facts.members, olds.spec, holder))
      ? await verifyMembership(cluster, false)
      : facts;
    const outputs = { drift: [], ...settled, ...(await dated), ...(await outages) };
    if (spec.migrate) return { ...outputs, instance: await mark(ports, spec, "membership", olds.instance) };
    if (!olds.spec || olds.spec.migrate) await deleteMarks(ports, spec);
    return outputs;
  },

  /** Pulumi deletes this resource before the workload, also in a state that has no Migration. */
  async delete(ports, { spec, instance }) {
    if (!(await isMigrating(ports, spec))) return;
    const marks = await readMarks(ports, spec);
    if (marks?.membership !== undefined && marks.membership !== instance) return;
    // In the state of earlier releases, nothing protected comes before this resource.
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
  read: async (ports, outputs) => ({ ...outputs, ...(await datedOutputs(new Cluster(ports, outputs.spec))) }),
};

/** Objects that the last update had, too. A preview has not created the others. */
async function reportDeleted(ports: ProviderPorts, last: EtcdSpec | undefined, spec: EtcdSpec): Promise<string[]> {
  const nameOf = ({ kind, metadata }: KubeObject): string => `${kind} ${metadata.name}`;
  const known = last ? surroundingsOf(last).map(nameOf) : [];
  const lines = await deletedObjects(
    ports,
    surroundingsOf(spec).filter((object) => known.includes(nameOf(object))),
  );
  for (const line of lines) ports.report.warn(line);
  return lines;
}

/** What changes between updates. */
async function datedOutputs(cluster: KubeCluster): Promise<object> {
  const [trust, last] = await Promise.all([trustOutputs(cluster), lastBackup(cluster)]);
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

/** A rotation changes no flag, so members refuse what they have refused before. */
function isOnlyRotated(before: EtcdSpec | undefined, spec: EtcdSpec): boolean {
  const [old, now] = [before?.tls, spec.tls];
  if (!old || now?.rotate === undefined || old.rotate === now.rotate) return false;
  return same({ ...before, tls: { ...old, rotate: now.rotate } }, spec);
}

/** Looks several times: a problem that lasts less than some seconds is no drift. */
async function findDrift(cluster: Cluster): Promise<string[]> {
  let reasons: string[] = [];
  for (let attempt = 0; attempt < 4; attempt++) {
    if (attempt > 0) await cluster.ports.clock.sleep(1500);
    ({ reasons } = await inspectMembership(cluster, false));
    if (reasons.length === 0) return [];
  }
  return reasons;
}

/**
 * A preview reports until when members trust each other without an update; as a warning if an update is due. Returns the outages
 * that are near and that no update prevents. They count as drift, so that an update with nothing else to do gets to `findOutages`.
 */
async function reportHorizon(
  ports: ProviderPorts,
  { spec, dryRun }: MembershipInputs,
  dead: Promise<string[]>,
): Promise<string[]> {
  const terms = (await readTerms(new Cluster(ports, spec)).catch(tolerate("forbidden", "invalid"))) ?? [];
  const outages = nearOutages(spec, terms, ports.clock.now());
  if (!dryRun) return outages;
  for (const line of outages) ports.report.warn(line);
  if (outages.length > 0) return outages;
  const unrenewed = (await dead).length > 0 && unrenewedNote(terms);
  const note = unrenewed ? { text: unrenewed, urgent: false } : horizonNote(terms, ports.clock.now());
  if (note?.urgent) ports.report.warn(note.text);
  else if (note) ports.report.plan([note.text]);
  return outages;
}

/** Rollout warns of these. They count as drift, like the outages. */
async function deadIssuers(cluster: KubeCluster): Promise<string[]> {
  return (await issuerWarnings(cluster).catch(tolerate("forbidden"))) ?? [];
}

/**
 * The program fails with this output. Whoever changes the config is at work on the cluster, and only gets a warning.
 * So does an update with steps, such as a repair, if an issuer is down.
 */
async function findOutages(
  ports: ProviderPorts,
  last: EtcdSpec | undefined,
  spec: EtcdSpec,
  isIdle: boolean,
): Promise<{ outages?: NearOutages }> {
  const [terms, issuers] = await new Cluster(ports, spec).retry("the dates of certificates", () => {
    const cluster = new Cluster(viewOf(ports), spec);
    const asksIssuers = isIdle && same(last, spec);
    return Promise.all([
      readTerms(cluster).catch(tolerate("forbidden", "invalid")),
      asksIssuers ? deadIssuers(cluster) : [],
    ]);
  });
  const lines = [...issuers, ...nearOutages(spec, terms ?? [], ports.clock.now())];
  if (lines.length > 0 && same(last, spec)) return { outages: { at: ports.clock.machine(), lines } };
  for (const line of lines) ports.report.warn(line);
  return {};
}
