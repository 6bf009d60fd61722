import { type EtcdSpec, heldSecretName } from "../../config";
import type { KubeAction, Update } from "../action";
import { FatalError, failedStep } from "../cluster";
import type { KubePorts, SecretMaterial } from "../ports";
import { issueOnce } from "../sources";
import { isAccepted } from "../x509";
import { heldStep, serverLeaf, servesOldServerCert, writeHeld } from "./held-server";
import { formerLeaves, heldRequest, previousIssuer } from "./pause";

/**
 * No member can start without the copy of the old server certificate. If it was deleted, get a new one from the old CA.
 */
export const restoreOldServerCert: KubeAction = {
  needsKubernetes: true,
  keepsState: true,
  sharesReads: true,
  readOnly: "skip",

  async plan(planning) {
    const isPlanned = planning.partsOf(restoreOldServerCert).some(({ mends }) => mends);
    if (isPlanned || !(await isDeleted(planning))) return {};
    const { spec, formerLeaf } = planning.request;
    const hasOldCa = formerLeaf || (await formerLeaves(planning)).length > 0 || (await previousIssuer(planning));
    return { steps: [heldStep("restore-held", spec)], mends: true, warnings: hasOldCa ? [] : [withoutOldCa(spec)] };
  },

  async run(running) {
    if (!(await isDeleted(running))) return;
    const { cluster, journal, previous } = running;
    const { spec, ports } = cluster;
    const { bundle } = await running.look();
    const isUsable = (material: SecretMaterial | undefined): boolean =>
      material !== undefined && isAccepted(material.certificate, [bundle?.pem ?? ""], ports.clock.now());
    const old = (await ofOldCa(running)).find(isUsable);
    const others = await Promise.all([previous?.tls, spec.tls].map((tls) => tls && serverLeaf(cluster, tls)));
    const material = old ?? others.find(isUsable);
    if (!material)
      throw new FatalError(
        "ETCD_PREREQUISITE_MISSING",
        `Secret ${spec.namespace}/${heldSecretName(spec)} was deleted, and there is no valid server certificate to copy. Create it with one, and run the update again`,
      );
    if (!old) ports.report.warn?.(withoutOldCa(spec));
    await writeHeld(cluster, material);
    journal.note(heldStep("restore-held", spec), "CertificateSynced");
  },
};

async function isDeleted(update: Update): Promise<boolean> {
  const { cluster } = update;
  if (!cluster.spec.tls || !servesOldServerCert((await update.live()).observation)) return false;
  return (await cluster.secret(heldSecretName(cluster.spec))) === undefined;
}

async function ofOldCa(update: Update<KubePorts>): Promise<SecretMaterial[]> {
  const { cluster } = update;
  const issuerRef = await previousIssuer(update);
  if (!issuerRef) return formerLeaves(update);
  const issued = await issueOnce(cluster, { ...heldRequest(update), issuerRef }).catch(failedStep);
  return issued instanceof Error ? [] : [issued];
}

function withoutOldCa(spec: EtcdSpec): string {
  return `Secret ${heldSecretName(spec)} was deleted, and the old CA issues no other server certificate. Members get the current one, so give its CA to the clients that lack it, and restart them`;
}
