import { App, Chart } from "cdk8s";
import {
  type AddedMetadata,
  type BackupSpec,
  type EtcdSpec,
  type IssuerSpec,
  type LeafSpec,
  ownCertificates,
  readerJobName,
} from "../config";
import { OWNER } from "./annotations";
import { BackupClaim, BackupCronJob, BackupJob, BindingJob, type SingleBackup } from "./backup";
import { type Bootstrap, BootstrapMap } from "./bootstrap";
import { MemberCertificate } from "./certificate";
import { withCommonMetadata } from "./common-metadata";
import { DisruptionBudget } from "./disruption-budget";
import { addEgressPolicies } from "./egress-policies";
import { renderHostSet } from "./hosts";
import { CaIssuer } from "./issuer";
import { EtcdNamespace } from "./namespace";
import { MemberNetworkPolicy } from "./network-policy";
import { withoutPruning } from "./not-pruned";
import { MemberMonitor } from "./pod-monitor";
import { RestoreJob, type WriteTask, writePod } from "./restore";
import { MemberRules } from "./rules";
import { ClientService, HeadlessService, MemberService, PeerService } from "./services";
import { readerPod, type SaveTask, type StoppedVolume, savePod } from "./stopped-volume";
import { type TrialTask, trialPod } from "./trial";
import { TrustBundle } from "./trust-bundle";
import type { KubeObject, MemberSpec, MemberTemplate, WorkloadOptions } from "./types";
import { MemberSet } from "./workload";

export function renderNamespace(spec: EtcdSpec): KubeObject {
  return synthesizeOne(spec, (scope) => new EtcdNamespace(scope, "namespace", spec));
}

/** The client Service `<name>`, then the headless Service `<name>-pods`. */
export function renderServices(spec: EtcdSpec): KubeObject[] {
  return synthesize(spec, (scope) => {
    new ClientService(scope, "client", spec);
    new HeadlessService(scope, "headless", spec);
  });
}

/** The per-member Services, in member order; none unless the config asks for them. */
export function renderMemberServices(spec: EtcdSpec): KubeObject[] {
  const ordinals = Array.from({ length: spec.service?.perMember ? spec.replicas : 0 }, (_, ordinal) => ordinal);
  return synthesize(spec, (scope) => {
    for (const ordinal of ordinals) new MemberService(scope, `member-${ordinal}`, spec, ordinal);
  });
}

/** The peer Services, in member order; none without `service.stablePeers`. */
export function renderPeerServices(spec: EtcdSpec): KubeObject[] {
  if (!spec.service?.stablePeers) return [];
  return synthesize(spec, (scope) => {
    for (let ordinal = 0; ordinal < spec.replicas; ordinal++) new PeerService(scope, `peer-${ordinal}`, spec, ordinal);
  });
}

export function renderDisruptionBudget(spec: EtcdSpec): KubeObject {
  return synthesizeOne(spec, (scope) => new DisruptionBudget(scope, "budget", spec));
}

/** The NetworkPolicies that the config asks for. */
export function renderNetworkPolicy(spec: EtcdSpec): KubeObject[] {
  const { networkPolicy } = spec;
  return synthesize(spec, (scope) => {
    if (networkPolicy) new MemberNetworkPolicy(scope, "network-policy", spec, networkPolicy);
    if (networkPolicy?.egress) addEgressPolicies(scope, spec, networkPolicy.egress);
  });
}

/** The PodMonitor and the PrometheusRule, each only if the config asks for it. `trustHoldsUntil`: see `clusterAlerts`. */
export function renderMonitoring(spec: EtcdSpec, trustHoldsUntil?: string): KubeObject[] {
  const { podMonitor, rules } = spec.monitoring ?? {};
  return synthesize(spec, (scope) => {
    if (podMonitor) new MemberMonitor(scope, "pod-monitor", spec, podMonitor);
    if (rules) new MemberRules(scope, "rules", spec, rules, trustHoldsUntil);
  });
}

/** The PersistentVolumeClaim for snapshots; none if the config has no `backup`, or names an existing PVC. */
export function renderBackupClaim(spec: EtcdSpec): KubeObject[] {
  const { volume } = spec.backup ?? {};
  return synthesize(spec, (scope) => {
    if (volume && "size" in volume) new BackupClaim(scope, "backup-claim", spec, volume);
  });
}

/** The Job that binds the PVC of `renderBackupClaim`; none without that PVC. */
export function renderBackupBinding(spec: EtcdSpec): KubeObject[] {
  const { backup } = spec;
  return synthesize(spec, (scope) => {
    if (backup?.volume && "size" in backup.volume) new BindingJob(scope, "binding-job", spec, backup);
  });
}

/** The CronJob that takes snapshots; none unless the config asks for it. */
export function renderBackup(spec: EtcdSpec): KubeObject[] {
  const { backup } = spec;
  return synthesize(spec, (scope) => {
    if (backup) new BackupCronJob(scope, "backup", spec, backup);
  });
}

/** The Job that takes a snapshot before an update. */
export function renderBackupJob(spec: MemberSpec, backup: BackupSpec, options: SingleBackup): KubeObject {
  return synthesizeOne(spec, (scope) => new BackupJob(scope, "backup-job", spec, backup, options));
}

/** The Job that restores data alongside the members, and runs a trial etcd on it. */
export function renderTrialJob(spec: MemberSpec, task: TrialTask): KubeObject {
  return synthesizeOne(spec, (scope) => new RestoreJob(scope, "trial-job", spec, task.id, trialPod(spec, task)));
}

/** The Job that reads the volume of a stopped member. */
export function renderReaderJob(spec: MemberSpec, volume: StoppedVolume): KubeObject {
  const [pod, name] = [readerPod(spec, volume), readerJobName(volume.name)];
  return synthesizeOne(spec, (scope) => new RestoreJob(scope, "reader-job", spec, volume.claim, pod, name));
}

/** The Job that saves the data of a stopped member as a snapshot. */
export function renderSaveJob(spec: MemberSpec, task: SaveTask): KubeObject {
  return synthesizeOne(spec, (scope) => new RestoreJob(scope, "save-job", spec, task.keptAs, savePod(spec, task)));
}

/** The Job that writes the data of the first member. */
export function renderWriteJob(spec: MemberSpec, task: WriteTask): KubeObject {
  return synthesizeOne(spec, (scope) => new RestoreJob(scope, "write-job", spec, task.id, writePod(spec, task)));
}

/** The cert-manager Certificates in the order of the spec; none if cert-manager does not issue the certificates. */
export function renderCertificates(spec: EtcdSpec): KubeObject[] {
  const certificates = ownCertificates(spec.tls).filter(({ issuerRef }) => issuerRef !== undefined);
  return synthesize(spec, (scope) => {
    for (const certificate of certificates) new MemberCertificate(scope, certificate.alias, spec, certificate);
  });
}

export function renderCertificate(spec: EtcdSpec, certificate: LeafSpec): KubeObject {
  return synthesizeOne(spec, (scope) => new MemberCertificate(scope, certificate.alias, spec, certificate));
}

/** The objects of an issuer that the program creates, in dependency order; none without an issuer. */
export function renderIssuer(issuer: IssuerSpec | undefined): KubeObject[] {
  return issuer ? synthesize(issuer, (scope) => new CaIssuer(scope, "issuer", issuer)) : [];
}

/** The issuer's objects as Pulumi declares them. A cluster's own issuer has no owner annotation. */
export function renderOwnedIssuer(issuer: IssuerSpec, stack: string | undefined): KubeObject[] {
  return renderIssuer(issuer).map(({ metadata, spec, ...object }) => {
    const { secretTemplate: key } = spec as { secretTemplate?: AddedMetadata };
    const annotations = withoutPruning({ ...metadata.annotations, ...(stack !== undefined && { [OWNER]: stack }) });
    const ofKey = key && { secretTemplate: { ...key, annotations: withoutPruning(key.annotations) } };
    return { ...object, metadata: { ...metadata, annotations }, spec: { ...(spec as object), ...ofKey } };
  }) as KubeObject[];
}

/** The ConfigMap with the CA certificates in `pem`. Throws if there is none. */
export function renderTrustBundle(
  spec: Pick<EtcdSpec, "name" | "namespace" | "tls" | "commonMetadata">,
  pem: string,
  earlier = {},
): KubeObject {
  return synthesizeOne(spec, (scope) => new TrustBundle(scope, "trust", spec, pem, earlier));
}

/** The ConfigMap from which members without data start; see `openBootstrap` and `closedBootstrap`. */
export function renderBootstrap(spec: MemberSpec, data: Bootstrap): KubeObject {
  return synthesizeOne(spec, (scope) => new BootstrapMap(scope, "bootstrap", spec, data));
}

/**
 * The workload with its members on a stage: a StatefulSet, a PetSet, or the systemd services of hosts.
 *
 * On a stage with TLS the spec must have TLS settings. To remove TLS, render the previous spec first.
 */
export function renderWorkload(spec: MemberSpec, template: MemberTemplate, options: WorkloadOptions = {}): KubeObject {
  if (spec.hosts) return renderHostSet(spec, template, options);
  return synthesizeOne(spec, (scope) => new MemberSet(scope, "workload", spec, template, options));
}

/** Renders constructs as plain JSON, without undefined values and with keys in a fixed order. */
function synthesize({ commonMetadata }: Pick<EtcdSpec, "commonMetadata">, build: (scope: Chart) => void): KubeObject[] {
  const chart = new Chart(new App(), "etcd", { disableResourceNameHashes: true });
  build(chart);
  return (chart.toJson() as KubeObject[]).map((object) => withCommonMetadata(object, commonMetadata));
}

function synthesizeOne(spec: Pick<EtcdSpec, "commonMetadata">, build: (scope: Chart) => void): KubeObject {
  return synthesize(spec, build)[0]!;
}

export { REVOCATIONS, revocationsOf } from "./annotations";
export { fingerprint } from "./fingerprint";
export { readsOwnList } from "./flags";
export { holdsServer, withHeldServer } from "./held-server";
export { smallCloudInit } from "./hosts";
export { VOLUME_PATH } from "./place";
export {
  DEFAULT_CONTAINER,
  offlinePodDefaults,
  POD_DEFAULTS,
  podDefaultsFor,
  podDefaultsIn,
  SLEEPS_SINCE,
} from "./pod-defaults";
export { LIVE_LEADER, LIVE_PROCESS } from "./probes";
export { RCLONE_CONF } from "./rclone";
export { CRL_FILE, LIST_FILE, type ListFiles, renderRevocations, withRevocations } from "./revocations";
export type { PodDefaults } from "./types";
export { renderTemplateHash } from "./workload";
