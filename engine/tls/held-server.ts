import {
  certificateName,
  certificateOf,
  certificateSource,
  classify,
  type EtcdSpec,
  heldSecretName,
} from "../../config";
import { holdsServer, type MemberTls } from "../../manifests";
import type { KubeAction, Update } from "../action";
import { readApplications, readsOurFiles } from "../applications";
import { earlierSecrets } from "../certificates";
import { assertSecretPermissions } from "../checks";
import { type Cluster, FatalError, isOnKubernetes, type Observation } from "../cluster";
import type { PlanStep } from "../plan";
import type { KubePorts, SecretMaterial } from "../ports";
import { casNotIn, chainsTo, type Trust } from "../x509";

/*
 * The rolling restart that adds a CA also moves the members to a copy of their server certificate (the "held" Secret),
 * and the one that drops the old CA moves them back. In between, the update decides when clients see the new CA.
 */

export function servesOldServerCert({ cluster, liveTls }: Observation): boolean {
  return holdsServer(cluster.spec, liveTls);
}

/** Whether clients need a different CA for the next server certificate than for the current one. */
export async function replacesServerCa(update: Update, finalCas: Trust): Promise<boolean> {
  const { observation, bundle } = await update.live();
  const { cluster, liveTls } = observation;
  const served = liveTls && (await serverLeaf(cluster, liveTls));
  if (!served && !(liveTls && update.request.hidesSecrets)) return false;
  if (finalCas.coming) return !finalCas.coming.keepsKey;
  if (!served) return casNotIn(bundle, finalCas).length > 0;
  if (!chainsTo(served.certificate, finalCas.server || finalCas.pem!)) return true;
  // The issuer returns no CA, and `tls.trustedCAs` has both.
  return finalCas.server === "" && classify(update.previous, update.request.spec).issuerChanged;
}

/** Whether some clients need new files before members may serve their next certificate. */
export const mustHold: KubeAction<Trust, boolean | undefined> = {
  needsKubernetes: true,
  keepsState: true,
  sharesReads: true,
  readOnly: "plan",
  plan: async (planning, finalCas) => ({ result: await hasWaitingClients(planning, finalCas) }),
  run: hasWaitingClients,
};

async function hasWaitingClients(update: Update<KubePorts>, finalCas: Trust): Promise<boolean> {
  const { cluster } = update;
  if (cluster.spec.tls?.pauseCAChange && (await movesSecrets(update))) return true;
  const isAsked = cluster.spec.tls?.pauseCAChange || (await readApplications(cluster)).some(readsOurFiles);
  return isAsked && replacesServerCa(update, finalCas);
}

/** Clients need the pause to move to the Secrets of another source, even if that has the same CA. */
async function movesSecrets({ cluster, previous, request }: Update<KubePorts>): Promise<boolean> {
  if (changesSource(previous, cluster.spec)) return true;
  return !request.hidesSecrets && (await earlierSecrets(cluster)).some(({ moves }) => moves);
}

export function changesSource(previous: EtcdSpec | undefined, { tls }: EtcdSpec): boolean {
  return previous?.tls !== undefined && certificateSource(previous.tls) !== certificateSource(tls!);
}

export const copyOldServerCert: KubeAction = {
  needsKubernetes: true,
  keepsState: true,
  readOnly: async ({ cluster }) => ({ steps: [heldStep("hold-server", cluster.spec)] }),

  async plan({ cluster }) {
    await assertSecretPermissions(cluster);
    return { steps: [heldStep("hold-server", cluster.spec)] };
  },

  async run(running) {
    const { cluster, liveTls } = (await running.look()).observation;
    await copyToHeld(cluster, liveTls!);
    running.journal.note(heldStep("hold-server", cluster.spec), "CertificateSynced");
  },
};

/** Members serve the spec's certificate as soon as the kubelet updates their volume. */
export const switchServerCert: KubeAction = {
  needsKubernetes: true,
  keepsState: true,
  readOnly: "plan",
  plan: async ({ cluster }) => ({ steps: [heldStep("release-server", cluster.spec)] }),

  async run({ cluster, journal }) {
    await copyToHeld(cluster, cluster.spec.tls!);
    journal.note(heldStep("release-server", cluster.spec), "CertificateSynced");
  },
};

/** An interrupted update can leave pods on the copy after the template has dropped it. Pass renewals on to those pods. */
export async function refreshReleased(observation: Observation): Promise<void> {
  const { cluster, pods, workload, liveTls } = observation;
  if (!isOnKubernetes(cluster) || !liveTls || servesOldServerCert(observation)) return;
  if (pods.every(({ revision }) => revision === workload?.updateRevision)) return;
  if (await cluster.secret(heldSecretName(cluster.spec))) await copyToHeld(cluster, liveTls);
}

/** Whether members still serve the copy after this update. */
export async function keepsOldServerCert(update: Update): Promise<boolean> {
  return update.request.spec.tls?.pauseCAChange === true && servesOldServerCert((await update.look()).observation);
}

export function serverLeaf(cluster: Cluster, tls: MemberTls): Promise<SecretMaterial | undefined> {
  return cluster.secret(certificateOf(tls, "server")!.secretName);
}

async function copyToHeld(cluster: Cluster, from: MemberTls): Promise<void> {
  const material = await serverLeaf(cluster, from);
  if (material) return writeHeld(cluster, material);
  const { secretName } = certificateOf(from, "server")!;
  throw new FatalError(
    "ETCD_CHANGED_EXTERNALLY",
    `Secret ${cluster.spec.namespace}/${secretName} was deleted during the update. Run the update again`,
  );
}

export function writeHeld({ platform, spec }: Cluster, material: SecretMaterial): Promise<void> {
  const leaf = { secretName: heldSecretName(spec), madeFor: certificateName(spec, "server"), material };
  return platform.certificates.writeLeaf(spec, leaf, "seed");
}

export function heldStep(
  kind: "hold-server" | "release-server" | "restore-held" | "drop-held",
  spec: EtcdSpec,
): PlanStep {
  return { kind, secret: heldSecretName(spec) };
}
