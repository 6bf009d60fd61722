import { bundleCopyName, CodedError, type EtcdSpec, heldSecretName, keyName, trustBundleName } from "../../config";
import { CERT_MANAGER, COMPONENT, type KubeObject } from "../../manifests";
import { isFinished, type PodSpec, type References, referencesOf } from "../applications";
import { belongsToOtherInstance, instanceOf, MADE_FOR, waitFor } from "../cluster";
import { type KubePorts, tolerate } from "../ports";
import { ISSUED_FOR } from "./status";

/** How long to wait until an object that is to be deleted is no longer mounted. */
const RELEASE_DEADLINE_MS = 120_000;

/** A Secret with a certificate of the cluster. This program or cert-manager writes it. */
export interface CertificateSecret {
  namespace: string;
  secretName: string;
  certificateName: string;
  /** The instance of the Pulumi resource that manages the Secret. */
  instance?: string;
}

/** Throws if the Secret exists already and is not for this certificate: the update would overwrite it. */
export async function claimSecret(ports: KubePorts, claimed: CertificateSecret): Promise<void> {
  const { namespace, secretName, certificateName } = claimed;
  const secret = await ports.kube.get("v1", "Secret", namespace, secretName);
  if (!secret || madeFor(secret) === certificateName) return;
  const writers = await otherWriters(ports, claimed, secret);
  const rename = `Name another Secret in ${keyName("tls.certificates")}[].secretName or ${keyName("tls.clients")}[].secretName`;
  const others = writers.map((name) => `Certificate ${namespace}/${name}`).join(" and ");
  const fix = others
    ? `cert-manager writes it for ${others}, and recreates it if it is deleted. ${rename}, or remove ${others} and then the Secret`
    : `${rename}, or delete this one`;
  throw new CodedError(
    "ETCD_NAME_IN_USE",
    `Secret ${namespace}/${secretName} already exists and was not created for the certificate ${certificateName}; the update would overwrite it. ${fix}`,
  );
}

/** The names of the other Certificates that have this Secret in their spec. */
async function otherWriters(
  { kube }: KubePorts,
  { namespace, secretName, certificateName }: CertificateSecret,
  secret: KubeObject,
): Promise<string[]> {
  const all = await kube.list(CERT_MANAGER, "Certificate", namespace).catch(tolerate("forbidden", "not-found"));
  // Only cert-manager as a source needs that permission. The annotation names the last writer.
  if (!all) return [secret.metadata.annotations?.[ISSUED_FOR] || []].flat();
  return all
    .filter((each) => writes(each, secretName))
    .map(({ metadata }) => metadata.name)
    .filter((name) => name !== certificateName);
}

function writes(certificate: KubeObject, secretName: string): boolean {
  return (
    (certificate.spec as { secretName?: string } | undefined)?.secretName === secretName && !isTerminating(certificate)
  );
}

/**
 * Deletes the Secret of a deleted certificate when no member mounts it any more. Does nothing if the Secret is for
 * something else, or if another instance of the resource manages it now.
 */
export async function releaseSecret(
  ports: KubePorts,
  { namespace, secretName, certificateName, instance }: CertificateSecret,
) {
  const secret = await ports.kube.get("v1", "Secret", namespace, secretName);
  if (!secret || madeFor(secret) !== certificateName) return;
  if (await belongsToOtherInstance(ports, { kind: "Secret", namespace, name: secretName }, instance)) return;
  if (await outlastsPause(ports, namespace, secret)) return;
  await untilUnmounted(ports, namespace, `Secret ${secretName}`, ({ secrets }) => secrets.includes(secretName));
  await ports.kube.delete("v1", "Secret", namespace, secretName);
}

/**
 * During a paused CA rotation, clients must be able to start until they have moved to their new Secrets, also those that
 * have no pod at the moment. Ending the pause deletes the old Secrets.
 */
async function outlastsPause(ports: KubePorts, namespace: string, secret: KubeObject): Promise<boolean> {
  const name = secret.metadata.labels?.["app.kubernetes.io/instance"];
  if (name === undefined || !isOfLeaf(secret)) return false;
  const holding = await podsMounting(ports, namespace, [heldSecretName({ name })]);
  if (holding.every(isTerminating)) return false;
  if (isForClient({ name }, madeFor(secret))) return true;
  return (await podsMounting(ports, namespace, [secret.metadata.name])).some((pod) => !isMember(pod));
}

/** As opposed to the key of a CA, or the copy of the server certificate. */
export function isOfLeaf({ metadata: { name, labels = {} } }: KubeObject): boolean {
  const held = heldSecretName({ name: labels["app.kubernetes.io/instance"] ?? "" });
  return name !== held && ["certificate", "seed"].includes(labels[COMPONENT] ?? "");
}

/** Whether `certificate` names the cluster's client certificate, the metrics exporter's, or one in `tls.clients`. */
export function isForClient({ name }: Pick<EtcdSpec, "name">, certificate = ""): boolean {
  return certificate.startsWith(`${name}-client-`) || certificate === `${name}-metrics-exporter-cert`;
}

/**
 * Like `releaseSecret`, for a Secret that cert-manager writes. Pulumi deletes the Certificate first. If the Certificate
 * still exists, Pulumi has only replaced the resource that manages the Secret.
 */
export async function releaseIssuedSecret(ports: KubePorts, secret: CertificateSecret) {
  const { namespace, secretName, certificateName } = secret;
  const certificate = await ports.kube.get(CERT_MANAGER, "Certificate", namespace, certificateName);
  if (certificate && writes(certificate, secretName)) return;
  await releaseSecret(ports, secret);
}

/** Deletes what an unfinished CA rotation kept: the previous Secrets, and the copy of the server certificate. */
async function releaseHeldSecrets(ports: KubePorts, spec: Pick<EtcdSpec, "name" | "namespace">): Promise<void> {
  const { name, namespace } = spec;
  const held = await ports.kube.get("v1", "Secret", namespace, heldSecretName(spec));
  if (!held) return;
  const own = await ports.kube.list("v1", "Secret", namespace, `app.kubernetes.io/instance=${name}`);
  for (const secret of [...own.filter(isOfLeaf), held]) {
    const { name: secretName, annotations = {} } = secret.metadata;
    const certificateName = madeFor(secret) ?? "";
    await releaseIssuedSecret(ports, { namespace, secretName, certificateName, ...instanceOf(annotations) });
  }
}

/**
 * Deletes the trust bundle and its copy when no member mounts it any more, unless another instance of the resource manages
 * it now.
 */
export async function releaseTrustBundle(
  ports: KubePorts,
  spec: Pick<EtcdSpec, "name" | "namespace">,
  instance: string | undefined,
) {
  const { namespace } = spec;
  const name = trustBundleName(spec);
  if (await belongsToOtherInstance(ports, { kind: "ConfigMap", namespace, name }, instance)) return;
  await untilUnmounted(ports, namespace, `ConfigMap ${name}`, ({ configMaps }) => configMaps.includes(name));
  // The cluster may be destroyed in the middle of a CA rotation.
  await releaseHeldSecrets(ports, spec);
  await ports.kube.delete("v1", "ConfigMap", namespace, name);
  await ports.kube.delete("v1", "ConfigMap", namespace, bundleCopyName(spec));
}

/**
 * Waits until no member mounts the object. The members of a deleted workload disappear within seconds; any other member
 * could not start again without the object. Other pods that mount it only cause a warning, because nobody updates its
 * content any more. Finished pods do not need it.
 */
async function untilUnmounted(
  ports: KubePorts,
  namespace: string,
  what: string,
  mounts: (references: References) => boolean,
): Promise<void> {
  const wait = { clock: ports.clock, deadlineMs: RELEASE_DEADLINE_MS, what: `${what} to be unused` };
  await waitFor({ ...wait, code: "ETCD_DELETION_BLOCKED" }, async () => {
    const pods = await ports.kube.list("v1", "Pod", namespace);
    const users = pods.filter(
      (pod) => !isTerminating(pod) && !isFinished(pod) && mounts(referencesOf(pod.spec as PodSpec)),
    );
    const members = users.filter(isMember);
    if (members.length > 0)
      return `${named(members)} still mounts it, so it was not deleted. Run the update again when no member mounts it`;
    if (users.length > 0)
      ports.report.warn?.(
        `the update deletes ${what}, although ${named(users)} still mounts it. Remove that mount, because such pods cannot be restarted`,
      );
    return { done: undefined };
  });
}

/** The pods of the namespace that mount one of these Secrets. */
export async function podsMounting(
  { kube }: KubePorts,
  namespace: string,
  secretNames: string[],
): Promise<KubeObject[]> {
  const mounts = ({ spec }: KubeObject): boolean =>
    referencesOf(spec as PodSpec).secrets.some((name) => secretNames.includes(name));
  return (await kube.list("v1", "Pod", namespace)).filter((pod) => !isFinished(pod) && mounts(pod));
}

/** The name of the certificate that a Secret holds. */
export function madeFor(secret: KubeObject): string | undefined {
  const { annotations = {} } = secret.metadata;
  return annotations[ISSUED_FOR] || annotations[MADE_FOR];
}

function named(pods: KubeObject[]): string {
  return pods.map(({ metadata }) => metadata.name).join(", ");
}

/** Whether the pod is a member of any cluster of this program: two clusters can mount the same object. */
function isMember({ metadata: { labels = {} } }: KubeObject): boolean {
  return labels["app.kubernetes.io/name"] === "etcd" && labels["app.kubernetes.io/component"] === "member";
}

function isTerminating(pod: KubeObject): boolean {
  return "deletionTimestamp" in pod.metadata;
}
