import { CodedError, type EtcdSpec, same } from "../../config";
import { finalStage, supportingObjectsOf } from "../../manifests";
import { deletedObjects, lastBackup, type TrustOutputs, trustOutputs } from "../checks";
import { Cluster, early, isOnKubernetes, type KubeCluster, type RevocationRecord, readRecord } from "../cluster";
import { closeBootstrap, guardBootstrap, markVolumes, removeBackupAccount } from "../data";
import { LEFT_ALARMS } from "../hosts";
import type { Compared } from "../members";
import { reconcilePeerServices } from "../operations/peers";
import type { Ports } from "../ports";
import {
  keepFromPruning,
  type MembershipFacts,
  runChecks,
  textsOf,
  verifyFirstStart,
  verifyMembership,
} from "../update";
import { type DriverPorts, viewOf } from "./access";
import { awaitDifference } from "./differences";
import { dueOf, readLifetimes } from "./expiry";
import { type DriverFacts, nearOutages, type Outage } from "./notice";

export interface FinishRequest extends DriverFacts {
  /** Whether the update had steps. */
  hadSteps: boolean;
  /** Identifies this process as the holder of the cluster's Lease. Absent if the ports already hold it. */
  holder?: string;
  /** Called as soon as the members are verified. */
  onVerified?(facts: MembershipFacts): void;
}

export interface Finish {
  facts: MembershipFacts;
  /** On Kubernetes. */
  dates: Dates | undefined;
  /** A sentence on when the next update is due. */
  due: string | undefined;
  /** With TLS: a copy for the driver's state, from which a lost cluster gets its revocations back. */
  revocations: RevocationRecord | undefined;
  /** The driver must fail with these, once the rest of its work is done. */
  outages: Outage[];
}

/** What changes between updates: when certificates expire, and when the last snapshot was taken. */
export type Dates = TrustOutputs & { lastBackup: string | undefined };

export async function readDates(cluster: KubeCluster): Promise<Dates> {
  const [trust, last] = await Promise.all([trustOutputs(cluster), lastBackup(cluster)]);
  return { ...trust, lastBackup: last };
}

/**
 * The end of every update: verifies the cluster from outside, and looks for outages that are near and for members whose
 * data differs. Either fails the update that finds it, but only after its work, which may be a part of the fix.
 */
export async function finishUpdate(cluster: Cluster<DriverPorts<Ports>>, request: FinishRequest): Promise<Finish> {
  const { ports, spec } = cluster;
  const isUnchanged = same(request.previous, spec);
  let voters: Compared[] = [];
  const verified = await verify(cluster, request.previous, (pods) => {
    voters = pods;
  });
  request.onVerified?.(verified);
  const difference = early(awaitDifference(cluster, voters, request.hadSteps));
  const outlook = early(
    cluster.retry("the dates of certificates and snapshots", async () => {
      const viewed: Cluster = new Cluster(viewOf(ports), spec);
      const lifetimes = readLifetimes(viewed, request);
      const status = {
        ...request,
        cluster: viewed,
        running: spec,
        hasWork: !isUnchanged || request.hadSteps,
        lifetimes,
      };
      const [dates, terms, notices, revocations] = await Promise.all([
        isOnKubernetes(viewed) ? readDates(viewed) : undefined,
        lifetimes,
        runChecks("end", [status]),
        spec.tls && readRecord(viewed),
      ]);
      return {
        dates,
        revocations,
        due: dueOf(spec, terms, ports.clock.now()),
        near: textsOf(notices.flat(), "outage"),
      };
    }),
  );
  const facts = (isOnKubernetes(cluster) && (await settle(cluster, verified, request))) || verified;
  const { near, ...found } = await outlook;
  return { facts, ...found, outages: [...(await difference), ...nearOutages(near)] };
}

async function verify(
  cluster: Cluster,
  previous: EtcdSpec | undefined,
  onVoters: (pods: Compared[]) => void,
): Promise<MembershipFacts> {
  if (!isOnKubernetes(cluster))
    return verifyMembership(previous ? cluster : cluster.tolerating(LEFT_ALARMS), true, onVoters);
  // Members without a bootstrap ConfigMap cannot start, so the verification would fail.
  await guardBootstrap(cluster, finalStage(cluster.spec).peer);
  return previous
    ? verifyMembership(cluster, !isOnlyRotated(previous, cluster.spec), onVoters)
    : verifyFirstStart(cluster, onVoters);
}

/** The changes that must wait until every member has been seen running. Returns new facts if they have changed. */
async function settle(
  cluster: KubeCluster,
  { members }: MembershipFacts,
  { previous, holder, hasPipeline }: FinishRequest,
): Promise<MembershipFacts | undefined> {
  const needed = hasPipeline ? [] : supportingObjectsOf(cluster.spec);
  const deleted = early(cluster.retry("the Services to be read", () => deletedObjects(cluster.ports, needed)));
  await Promise.all([
    closeBootstrap(cluster).then(() => markVolumes(cluster)),
    cluster.retry("the objects to be annotated", () => keepFromPruning(cluster, hasPipeline === true)),
  ]);
  if (!hasPipeline) await removeBackupAccount(cluster);
  const missing = await deleted;
  if (missing.length > 0) throw new CodedError("ETCD_CHANGED_EXTERNALLY", missing.join("\n"));
  const hasChanged = await reconcilePeerServices(cluster, members, previous, holder);
  return hasChanged ? verifyMembership(cluster, false) : undefined;
}

/** Whether only `tls.rotate` changed. That changes no flag, so members still reject the same connections as before. */
function isOnlyRotated(before: EtcdSpec, spec: EtcdSpec): boolean {
  const [old, now] = [before.tls, spec.tls];
  if (!old || now?.rotate === undefined || old.rotate === now.rotate) return false;
  return same({ ...before, tls: { ...old, rotate: now.rotate } }, spec);
}
