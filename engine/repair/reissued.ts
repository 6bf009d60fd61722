import { type Alias, certificateName } from "../../config";
import { CERT_MANAGER } from "../../manifests";
import { type CertificateObject, hasFailed, issueDeadlineMs } from "../certificates";
import { type KubeCluster, overdue } from "../cluster";

/**
 * Waits until cert-manager has recreated a deleted Secret. An update that did not wait for a slow issuer would restart
 * members for other certificates, without the health check. Returns as soon as cert-manager fails. On a timeout, the
 * update has to do without the Secret.
 */
export async function awaitReissued(cluster: KubeCluster, secretName: string, alias: Alias): Promise<void> {
  const look = async () => {
    if (await cluster.secret(secretName)) return { done: undefined };
    const name = certificateName(cluster.spec, alias);
    const certificate = (await cluster.get(CERT_MANAGER, "Certificate", name)) as CertificateObject | undefined;
    return !certificate || hasFailed(certificate) ? { done: undefined } : "cert-manager has not written it yet";
  };
  const options = { deadlineMs: issueDeadlineMs(cluster.spec) };
  await cluster
    .wait("ETCD_CERTIFICATE_NOT_ISSUED", `Secret ${secretName} to be written again`, look, options)
    .catch(overdue);
}
