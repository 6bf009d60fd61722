import { certificateOf, type LeafSpec, ownCertificates, roleOf } from "../../config";
import type { KubeObject } from "../../manifests";
import type { KubeAction, Running, Update } from "../action";
import { caFileOf, declaredWorkloads, lackingCas, needsCaFile, readApplications, withCas } from "../applications";
import { refreshApplications } from "../certificates";
import { assertSecretPermissions } from "../checks";
import { failedStep } from "../cluster";
import type { KubePorts } from "../ports";
import { chainsTo } from "../x509";
import { serverLeaf, servesOldServerCert } from "./held-server";

/*
 * Many clients read `ca.crt` from their certificate's Secret. The certificate source writes only that certificate's CA
 * there, so an update appends the CAs of the server certificates for as long as they differ (docs/adr/0026).
 */

/** Not the certificate's field manager, whose last write time shows which pods loaded an older certificate. */
const MANAGER = "pulumi-etcd-trust";

/** cert-manager may have rewritten a client's Secret between two updates of the same CA rotation. */
export const repairCaFiles: KubeAction = {
  needsKubernetes: true,
  keepsState: true,
  sharesReads: true,
  readOnly: "skip",

  async plan(planning) {
    if (!servesOldServerCert((await planning.live()).observation)) return {};
    if ((await lackingSecrets(planning)).length === 0) return {};
    await assertSecretPermissions(planning.cluster);
    return { steps: [{ kind: "mend-ca-files" }] };
  },

  async run(running) {
    if (servesOldServerCert((await running.look()).observation) && (await writeCaFiles(running)))
      running.journal.note({ kind: "mend-ca-files" }, "CertificateSynced");
  },
};

/**
 * Has no step in the plan, because it is part of the steps that issue and release certificates. Returns whether any
 * Secret lacked a CA.
 */
export const syncCaFiles: KubeAction<void, boolean | undefined> = {
  needsKubernetes: true,
  keepsState: true,
  sharesReads: true,
  readOnly: "plan",
  plan: async () => ({ result: false }),

  async run(running) {
    const { cluster, previous } = running;
    const hasClients = declaredWorkloads(cluster.spec).length > 0 || previous?.tls?.pauseCAChange;
    return (hasClients || servesOldServerCert((await running.look()).observation)) && writeCaFiles(running);
  },
};

/** Syncs `ca.crt` even if `issue` fails: cert-manager writes only the new CA there, and a pod may start at any time. */
export async function withCaFiles<T>(update: Update, issue: () => Promise<T>): Promise<T> {
  const result = await issue().catch(async (error: unknown) => {
    failedStep(error);
    await update.do(syncCaFiles).catch(failedStep);
    throw error;
  });
  await update.do(syncCaFiles);
  return result;
}

/** The names of the Secrets whose `ca.crt` lacks a CA. */
export async function lackingSecrets(update: Update<KubePorts>): Promise<string[]> {
  return (await findWrites(update)).flatMap(({ patch, adds }) => (adds ? [patch.metadata.name] : []));
}

async function writeCaFiles(running: Running<KubePorts>): Promise<boolean> {
  const { cluster } = running;
  let hasAdded = false;
  await cluster.retry("ca.crt to be written to the Secrets of clients", async () => {
    for (const { patch, adds } of await findWrites(running)) {
      await cluster.ports.kube.apply(patch, { fieldManager: MANAGER });
      hasAdded ||= adds;
    }
  });
  if (hasAdded) await refreshApplications(cluster);
  return hasAdded;
}

interface Write {
  patch: KubeObject;
  /** Whether an application needs the patch. False if it only removes CAs. */
  adds: boolean;
}

async function findWrites(update: Update<KubePorts>): Promise<Write[]> {
  const { cluster } = update;
  const { observation, bundle } = await update.live();
  if (!cluster.spec.tls || !observation.liveTls) return [];
  const [applications, ...servers] = await Promise.all([
    readApplications(cluster),
    ...[observation.liveTls, cluster.spec.tls].map(async (tls) => (await serverLeaf(cluster, tls))?.certificate ?? ""),
  ]);
  const read = applications.filter(needsCaFile).flatMap(({ leaves }) => leaves.map(({ secretName }) => secretName));
  const writes = clientLeaves(update).map((leaf) => {
    const isNeeded = servesOldServerCert(observation) || read.includes(leaf.secretName);
    return writeOf(update, leaf, { servers, bundle: bundle?.pem ?? "", isNeeded });
  });
  return (await Promise.all(writes)).flat();
}

function clientLeaves({ cluster: { spec } }: Update): LeafSpec[] {
  const server = certificateOf(spec.tls, "server")!.secretName;
  return ownCertificates(spec.tls).filter(
    ({ alias, secretName }) => (roleOf(alias) === "client" || alias === "metrics-exporter") && secretName !== server,
  );
}

interface Needs {
  /** The current server certificate and the next one. */
  servers: string[];
  bundle: string;
  isNeeded: boolean;
}

async function writeOf(
  { cluster }: Update<KubePorts>,
  { alias, secretName: name, issuerRef }: LeafSpec,
  { servers, bundle, isNeeded }: Needs,
): Promise<Write[]> {
  const { ports, spec } = cluster;
  const [secret, material] = await Promise.all([cluster.get("v1", "Secret", name), cluster.secret(name)]);
  const file = caFileOf(secret);
  if (!secret || !material || (!isNeeded && file.addedAt === undefined)) return [];
  // If an issuer returns no CA, cert-manager leaves the file as an update wrote it for the previous issuer.
  const own = issuerRef && file.addedAt !== undefined && !chainsTo(material.certificate, file.own) ? "" : file.own;
  const added = isNeeded || own !== file.own ? lackingCas(own, servers, bundle) : [];
  const { pem, annotations } = withCas(own, added, ports.clock.now());
  if (pem === file.pem) return [];
  // The resourceVersion keeps the patch from undoing a renewal, or recreating a Secret that was just deleted.
  const metadata = { name, namespace: spec.namespace, resourceVersion: secret.metadata.resourceVersion, annotations };
  const patch = { apiVersion: "v1", kind: "Secret", metadata, data: { "ca.crt": Buffer.from(pem).toString("base64") } };
  // The PodMonitor reads the trust bundle, so the metrics exporter's Secret alone is no reason for an update.
  const adds = alias !== "metrics-exporter" && added.length > 0 && lackingCas(file.pem, servers, bundle).length > 0;
  return [{ patch: patch as KubeObject, adds }];
}
