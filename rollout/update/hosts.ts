import { type ConfigProblem, type EtcdSpec, type OperationKind, trustBundleName } from "../../config";
import { finalStage, NO_OWNER, renderWorkload, trustRevision } from "../../manifests";
import { awaitServing, checkMaterial, purposesIn } from "../certificates";
import { type Claim, checkOwnership } from "../checks";
import { Cluster, Journal, observe, type PlanStep, refuse, withLease, writeBundle } from "../cluster";
import { beginBootstrap, bootstrapDrift, closeBootstrap, guardBootstrap } from "../data";
import type { HostsPort, HostsPorts, LostFolder, Ports } from "../ports";
import { evaluateGate } from "../walk";
import { union, unservableKey } from "../x509";
import type { Execution } from "./execution";
import { withPlan } from "./findings";
import { widen } from "./order";
import { demandQuota } from "./quota";
import { carryOutUpdate, type Outcome, type Preview, previewUpdate } from "./rollout";
import { checkHosts } from "./takeover";

/** A certificate with its intermediates, and its key; PEM. */
export interface HandedLeaf {
  certificate: string;
  key: string;
}

/** An update of hosts, with the certificates that the program passes. */
export interface HostsRequest extends Claim {
  spec: EtcdSpec;
  /** Name of the process that carries out the update; see `UpdateRequest`. */
  holder?: string;
  /** CA certificates that members accept after the update, PEM. Absent: no TLS. */
  ca?: string;
  /**
   * Certificates by their folder on the hosts: `server`, and also `peer` and `client` if these have their own
   * certificates.
   */
  leaves: Record<string, HandedLeaf>;
}

/** The last update: its spec and CAs. */
export type EarlierHosts = Pick<HostsRequest, "spec" | "ca">;

/** Note for a cluster whose first update was interrupted. That update is finished first. */
const UNFINISHED = "other changes are planned when these members serve";

const FOLDERS = ["server", "peer", "client"] as const;

/**
 * Previews an update of hosts, without changing anything. Throws `Refusal`, or `HostError` if a host cannot be reached.
 */
export async function previewHosts(ports: HostsPorts, request: HostsRequest, earlier?: EarlierHosts): Promise<Preview> {
  refuse(await handedProblems(ports, request));
  const { spec } = withCas(request);
  const cluster = new Cluster(ports, spec);
  await ports.kube.ping();
  const taken = await checkHosts(ports, spec);
  if (!(await cluster.workload()))
    return withPlan({ operation: "create", steps: names(spec).map(installStep), notes: [] });
  const missing = await missingMembers(cluster);
  if (missing.length > 0)
    return withPlan({ operation: "create", steps: missing.map(installStep), notes: [UNFINISHED] });
  const lost = await ports.hosts.lostFolders();
  const leaves = await leavesToInstall(cluster, request, lost);
  const rollout = { spec, ...claimOf(request) };
  const { operation, steps, notes, ...others } = await previewUpdate(
    ports,
    rollout,
    earlier && withCas(earlier).spec,
    async (act) => {
      act.steps.push(...lost.flatMap(restoreStep));
      act.heals ||= lost.length > 0;
      const settled = spec.tls && (await widen(act));
      act.steps.push(...leaves.map(leafStep));
      return settled;
    },
  );
  const all = [...steps, ...(await closeSteps(cluster))];
  return withPlan({ ...others, operation: operationOf(operation, leaves), steps: all, notes: [...taken, ...notes] });
}

/** As `previewHosts`, if the update itself creates the certificates. The plan is then not known yet. */
export async function previewHostsEarly(ports: HostsPorts, spec: EtcdSpec): Promise<Preview> {
  await ports.kube.ping();
  const notes = await checkHosts(ports, spec);
  await demandQuota(await observe(new Cluster(ports, spec)), spec);
  const text = "install the certificates that this update creates, and restart the members that need it";
  return withPlan({
    operation: "reissue",
    steps: [{ kind: "install-certificate", effect: "none", mayRestart: true, text }],
    notes,
  });
}

/** New certificates of a trusted CA are not in the spec, so the comparison of specs does not find them. */
function operationOf(operation: OperationKind, leaves: string[]): OperationKind {
  return (operation === "none" || operation === "template") && leaves.length > 0 ? "reissue" : operation;
}

/** Members that somebody else has set up belong to nobody. They are only found if the config asks for a takeover. */
function claimOf({ owner, formerOwner }: HostsRequest): Claim {
  return { owner, adopt: NO_OWNER, ...(formerOwner !== undefined && { formerOwner }) };
}

/**
 * Carries out an update of hosts: installs missing members, and updates running ones. Only one update runs at a time.
 */
export async function carryOutHosts(
  ports: HostsPorts,
  request: HostsRequest,
  earlier?: EarlierHosts,
): Promise<Outcome> {
  // A certificate may have expired since the preview.
  refuse(await handedProblems(ports, request));
  // Before the Lease, which is a file on the first host.
  await checkHosts(ports, withCas(request).spec);
  return withLease(ports, request.spec, request.holder, (guarded) => carryOutAlone(guarded, request, earlier));
}

/** Stops the members and removes their files, but not their data. Waits for another update of the cluster to end. */
export function uninstallHosts(ports: HostsPorts, spec: EtcdSpec, holder: string): Promise<void> {
  return withLease(ports, spec, holder, (guarded) => guarded.hosts.uninstall());
}

async function carryOutAlone(ports: HostsPorts, request: HostsRequest, earlier?: EarlierHosts): Promise<Outcome> {
  const { spec } = withCas(request);
  const cluster = new Cluster(ports, spec);
  const journal = new Journal(ports, spec);
  const toClose = await closeSteps(cluster);
  const started = await install(cluster, ports.hosts, request, journal);
  const rollout = { spec, ...claimOf(request) };
  // With missing members, the preview has not come as far as this check.
  if (started.length > 0) await demandQuota(await observe(cluster), spec);
  let leaves: string[] = [];
  await restore(ports.hosts, journal);
  const firstHalf = async (act: Execution) => {
    const settled = spec.tls && (await widen(act));
    leaves = await installLeaves(cluster, request, journal);
    return settled;
  };
  const outcome = await carryOutUpdate(ports, rollout, earlier && withCas(earlier).spec, firstHalf, journal);
  await removeUnused(cluster);
  await closeBootstrap(cluster);
  // If members were installed, their steps are recorded already.
  if (started.length === 0) for (const step of toClose) journal.note(step, "", "UpdateDatabase");
  return { ...outcome, ...journal.record(), operation: operationOf(outcome.operation, leaves) };
}

/**
 * Installs the first template on every host, and starts members that an interrupted update did not start. Returns the
 * names of the started members.
 */
async function install(cluster: Cluster, hosts: HostsPort, request: HostsRequest, journal: Journal): Promise<string[]> {
  const { spec } = cluster;
  const workload = await cluster.workload();
  if (workload) {
    refuse(checkOwnership(spec, claimOf(request), workload));
    await guardBootstrap((await observe(cluster)).cluster, finalStage(spec).peer);
  } else {
    await writeFirst(cluster, request);
  }
  const started = await hosts.startMissing();
  if (started.length === 0) return [];
  const installed = (await observe(cluster)).cluster;
  await cluster.wait("the new members to serve", async () => {
    const verdict = await evaluateGate(installed);
    return verdict.open ? { done: undefined } : verdict.reasons.join("; ");
  });
  for (const name of started) journal.note(installStep(name), "", "UpdateDatabase");
  return started;
}

/** A member without its certificate cannot connect to the others, and no other member may restart meanwhile. */
async function restore(hosts: HostsPort, journal: Journal): Promise<void> {
  const lost = await hosts.lostFolders();
  if (lost.length === 0) return;
  await hosts.restoreFolders(lost);
  for (const step of lost.flatMap(restoreStep)) journal.note(step, "", "CertificateSynced");
}

async function writeFirst(cluster: Cluster, { ca, leaves, owner }: HostsRequest): Promise<void> {
  const { ports, spec } = cluster;
  const bundle = spec.tls && ca !== undefined ? union(ca) : undefined;
  if (bundle !== undefined) await writeBundle(cluster, bundle);
  for (const folder of foldersOf(spec)) await writeLeaf(ports, folder, leaves[folder]!);
  const template = { stage: finalStage(spec), ...(bundle && { trustRevision: trustRevision(bundle) }) };
  await beginBootstrap(cluster);
  await ports.kube.apply(renderWorkload(spec, template, { owner }));
}

/** Writes changed certificates to the hosts. Members read them at every handshake, so they serve them immediately. */
async function installLeaves(cluster: Cluster, request: HostsRequest, journal: Journal): Promise<string[]> {
  const changed = await leavesToInstall(cluster, request);
  if (changed.length === 0) return changed;
  for (const folder of changed) {
    await writeLeaf(cluster.ports, folder, request.leaves[folder]!);
    journal.note(leafStep(folder), "", "CertificateSynced");
  }
  await awaitServing((await observe(cluster)).cluster);
  return changed;
}

/**
 * Folders whose certificate on some host differs from the one that the program passes. `lost`: folders that are restored
 * before.
 */
async function leavesToInstall(cluster: Cluster, { leaves }: HostsRequest, lost: LostFolder[] = []): Promise<string[]> {
  const changed: string[] = [];
  for (const folder of foldersOf(cluster.spec)) {
    const isRestored = lost.some(({ path, source }) => source !== undefined && path.endsWith(`/${folder}`));
    const live = await (isRestored ? cluster.secret(folder) : leafOnAll(cluster, folder));
    const { certificate, key } = leaves[folder]!;
    if (live?.certificate !== withLineBreak(certificate) || live.key !== withLineBreak(key)) changed.push(folder);
  }
  return changed;
}

/** Undefined unless all hosts have the same. */
async function leafOnAll(cluster: Cluster, folder: string): Promise<HandedLeaf | undefined> {
  const secret = await cluster.get("v1", "Secret", folder);
  const data = secret?.data as Record<string, string> | undefined;
  const text = (key: string) => Buffer.from(data?.[key] ?? "", "base64").toString();
  return data && { certificate: text("tls.crt"), key: text("tls.key") };
}

async function writeLeaf(ports: Ports, folder: string, { certificate, key }: HandedLeaf): Promise<void> {
  const data = { "tls.crt": encoded(certificate), "tls.key": encoded(key) };
  await ports.kube.apply({
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: folder },
    type: "kubernetes.io/tls",
    data,
  });
}

function encoded(text: string): string {
  return Buffer.from(withLineBreak(text)).toString("base64");
}

/** A file's content always ends with a line break. */
function withLineBreak(text: string): string {
  return text.endsWith("\n") ? text : `${text}\n`;
}

/** Once every member runs, a member that loses its data must not form a new cluster. */
async function closeSteps(cluster: Cluster): Promise<PlanStep[]> {
  const drift = await bootstrapDrift(cluster);
  const text = "bootstrap: members without data can no longer join";
  return drift.length > 0 ? [{ kind: "close-bootstrap", effect: "none", text }] : [];
}

/** Deletes certificates and trust bundle that no member uses after the walk. */
async function removeUnused({ ports, spec }: Cluster): Promise<void> {
  const used = foldersOf(spec);
  for (const folder of FOLDERS) {
    if (!used.includes(folder)) await ports.kube.delete("v1", "Secret", spec.namespace, folder);
  }
  if (!spec.tls) await ports.kube.delete("v1", "ConfigMap", spec.namespace, trustBundleName(spec));
}

async function missingMembers(cluster: Cluster): Promise<string[]> {
  const pods = await cluster.pods();
  return names(cluster.spec).filter((name) => !pods.some((pod) => pod.name === name));
}

/** Problems of the certificates that the program passes. The messages never quote them. */
async function handedProblems({ clock }: Ports, { spec, ca, leaves }: HostsRequest): Promise<ConfigProblem[]> {
  if (!spec.tls) return [];
  if (!ca?.includes("BEGIN CERTIFICATE")) {
    return [{ path: "ca", rule: "is required with etcd:tls, in PEM", fix: "Pass the CA that signed the certificates" }];
  }
  return spec.tls.certificates
    .filter(({ alias, secretName }) => alias === secretName)
    .flatMap((asked) => {
      const path = `certificates.${asked.alias}`;
      const leaf = leaves[asked.alias];
      if (!leaf) return [{ path, rule: "is required with etcd:tls", fix: "Pass a certificate and its key, in PEM" }];
      const wrong = wrongWith(leaf, asked, ca, clock.now(), purposesIn(spec, asked));
      const rule = wrong ?? unservableKey(spec, asked, leaf.certificate);
      const fix = "Reissue it for the names of every host (hostSans), signed by the CA in `ca`";
      return rule === undefined ? [] : [{ path, rule, fix }];
    });
}

type JudgedBy = Parameters<typeof checkMaterial> extends [unknown, ...infer Rest] ? Rest : never;

function wrongWith(leaf: HandedLeaf, ...terms: JudgedBy) {
  try {
    return checkMaterial(leaf, ...terms);
  } catch {
    // The error could quote the certificate or key.
    return "must have a readable certificate and private key, in PEM";
  }
}

/** Puts the CAs into the spec, where the engine reads them. */
function withCas<T extends EarlierHosts>({ spec, ca }: T): { spec: EtcdSpec } {
  if (!spec.tls || ca === undefined) return { spec };
  return { spec: { ...spec, tls: { ...spec.tls, trustedCAs: [{ pem: union(ca) }] } } };
}

function foldersOf({ tls }: EtcdSpec): string[] {
  return [...new Set(tls?.certificates.map(({ secretName }) => secretName))];
}

function names({ hosts }: EtcdSpec): string[] {
  return (hosts?.members ?? []).map(({ name }) => name);
}

function installStep(name: string): PlanStep {
  return { kind: "install", member: name, effect: "none", text: `install the member ${name}` };
}

function restoreStep({ host, path, source }: LostFolder): PlanStep[] {
  return source === undefined
    ? []
    : [{ kind: "restore-files", effect: "none", text: `restore the files in ${path} on ${host}` }];
}

function leafStep(folder: string): PlanStep {
  return { kind: "install-certificate", effect: "none", text: `install the certificate ${folder} on every host` };
}
