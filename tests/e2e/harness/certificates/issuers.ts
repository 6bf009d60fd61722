import { clusterResourceNamespace } from "../cluster/environment";
import type { Kube, LiveObject, ObjectSpec } from "../cluster/kube";
import { eventually } from "../eventually";

const API = "cert-manager.io/v1";

/** Creates a CA and an Issuer that signs with it, both called `name`. */
export async function makeIssuer(kube: Kube, namespace: string, name: string): Promise<void> {
  await makeCa(kube, namespace, name);
  await kube.apply(object("Issuer", name, namespace, { ca: { secretName: name } }));
  await ready(kube, "Issuer", name, namespace);
}

/** Creates a CA and a ClusterIssuer that signs with it. `deleteClusterIssuer` deletes both. */
export async function makeClusterIssuer(kube: Kube, name: string): Promise<void> {
  await makeCa(kube, clusterResourceNamespace(), name);
  await kube.apply(object("ClusterIssuer", name, undefined, { ca: { secretName: name } }));
  await ready(kube, "ClusterIssuer", name);
}

/** Creates a ClusterIssuer that signs with the CA of an Issuer. */
export async function makeClusterIssuerOf(kube: Kube, namespace: string, issuer: string, name: string): Promise<void> {
  const { data } = await caSecret(kube, issuer, namespace);
  const metadata = { name, namespace: clusterResourceNamespace() };
  await kube.apply({ apiVersion: "v1", kind: "Secret", metadata, type: "kubernetes.io/tls", data });
  await kube.apply(object("ClusterIssuer", name, undefined, { ca: { secretName: name } }));
  await ready(kube, "ClusterIssuer", name);
}

/** Stack config for a CA that signs for others, in a test that is not about who is admitted. */
export const ANY_NAME: Record<string, string> = { "etcd:tls.client.allowedNames": "any" };

/** Stack config that selects an issuer for all certificates. */
export function issuerSettings(kind: "Issuer" | "ClusterIssuer", name: string): Record<string, string> {
  return { "etcd:tls.issuerRef.kind": kind, "etcd:tls.issuerRef.name": name };
}

/** The CA certificate, PEM, of an issuer that was created here. */
export async function caOf(kube: Kube, name: string, namespace = clusterResourceNamespace()): Promise<string> {
  const { data } = await caSecret(kube, name, namespace);
  return Buffer.from(data["tls.crt"] ?? "", "base64").toString();
}

async function caSecret(kube: Kube, name: string, namespace: string): Promise<{ data: Record<string, string> }> {
  const secret = await kube.get("v1", "Secret", name, namespace);
  if (!secret) throw new Error(`there is no CA in Secret ${namespace}/${name}`);
  return { data: secret.data as Record<string, string> };
}

export async function deleteClusterIssuer(kube: Kube, name: string): Promise<void> {
  const namespace = clusterResourceNamespace();
  await kube.delete(API, "ClusterIssuer", name);
  await kube.delete(API, "Certificate", name, namespace);
  await kube.delete(API, "Issuer", `${name}-bootstrap`, namespace);
  await kube.delete("v1", "Secret", name, namespace);
}

/** Creates an Issuer with an intermediate CA. Its Secret has the root in `ca.crt`, not in the chain. */
export async function makeIntermediateIssuer(kube: Kube, namespace: string, name: string): Promise<void> {
  const root = `${name}-root`;
  await makeIssuer(kube, namespace, root);
  await makeCa(kube, namespace, name, root);
  await kube.apply(object("Issuer", name, namespace, { ca: { secretName: name } }));
  await ready(kube, "Issuer", name, namespace);
}

/** Creates an ACME issuer without a server behind it: it never becomes Ready. */
export async function makeAcmeIssuer(kube: Kube, namespace: string, name: string): Promise<void> {
  const account = { server: "https://127.0.0.1:1/directory", privateKeySecretRef: { name: `${name}-account` } };
  await kube.apply(object("Issuer", name, namespace, { acme: { ...account, solvers: [{ http01: { ingress: {} } }] } }));
}

/**
 * Deletes the CA of an issuer, so that it cannot sign; returns a function that restores the CA. The CA's Certificate is
 * deleted, too, because cert-manager would create a new CA from it.
 */
export async function breakIssuer(kube: Kube, namespace: string, name: string): Promise<() => Promise<void>> {
  const { data } = await caSecret(kube, name, namespace);
  await kube.delete(API, "Certificate", name, namespace);
  await kube.delete("v1", "Secret", name, namespace);
  return async () => {
    await kube.apply({
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name, namespace },
      type: "kubernetes.io/tls",
      data,
    });
    await ready(kube, "Issuer", name, namespace);
  };
}

/** Triggers a renewal, as cert-manager does by itself when a certificate is due. */
export async function renew(kube: Kube, namespace: string, name: string): Promise<void> {
  const read = async () => {
    const found = await kube.get(API, "Certificate", name, namespace);
    const { revision = 0 } = (found?.status ?? {}) as { revision?: number };
    return { issuing: condition(found, "Issuing"), revision };
  };
  const { revision: before } = await read();
  const lastTransitionTime = new Date().toISOString().replace(/\.\d+Z$/, "Z");
  const issuing = { type: "Issuing", status: "True", reason: "Renewing", message: "renewal", lastTransitionTime };
  await kube.apply(
    { apiVersion: API, kind: "Certificate", metadata: { name, namespace }, status: { conditions: [issuing] } },
    { status: true },
  );
  await eventually(`the renewal of Certificate ${name}`, 60_000, async () => {
    const { issuing: now, revision } = await read();
    return !now && revision > before;
  });
}

/** Gives the CA of an issuer a new key, as docs/certificates.md says for a stolen one. */
export async function rekey(kube: Kube, namespace: string, name: string): Promise<void> {
  const setPolicy = (rotationPolicy: string) =>
    kube.edit(API, "Certificate", name, namespace, { spec: { privateKey: { rotationPolicy } } });
  await setPolicy("Always");
  await renew(kube, namespace, name);
  await setPolicy("Never");
}

/** Creates an Issuer that can never sign: the Secret of its CA does not exist. */
export async function makeBrokenIssuer(kube: Kube, namespace: string, name: string): Promise<void> {
  await kube.apply(object("Issuer", name, namespace, { ca: { secretName: "no-such-secret" } }));
  await eventually(`the condition Ready=False of Issuer ${name}`, 60_000, async () => {
    const issuer = await kube.get(API, "Issuer", name, namespace);
    return condition(issuer, "Ready")?.status === "False";
  });
}

export async function makeSelfSignedIssuer(kube: Kube, namespace: string, name: string): Promise<void> {
  await kube.apply(object("Issuer", name, namespace, { selfSigned: {} }));
  await ready(kube, "Issuer", name, namespace);
}

async function makeCa(kube: Kube, namespace: string, name: string, issuer = `${name}-bootstrap`): Promise<void> {
  if (issuer === `${name}-bootstrap`) await kube.apply(object("Issuer", issuer, namespace, { selfSigned: {} }));
  await kube.apply(
    object("Certificate", name, namespace, {
      isCA: true,
      commonName: `${namespace} ${name}`,
      secretName: name,
      duration: "87600h",
      privateKey: { algorithm: "ECDSA", size: 256, rotationPolicy: "Never" },
      issuerRef: { group: "cert-manager.io", kind: "Issuer", name: issuer },
    }),
  );
  await ready(kube, "Certificate", name, namespace);
}

function object(kind: string, name: string, namespace: string | undefined, spec: object): ObjectSpec {
  return { apiVersion: API, kind, metadata: { name, ...(namespace && { namespace }) }, spec };
}

async function ready(kube: Kube, kind: string, name: string, namespace?: string): Promise<void> {
  await eventually(`${kind} ${name} to be ready`, 60_000, async () => {
    const found = await kube.get(API, kind, name, namespace);
    return condition(found, "Ready")?.status === "True";
  });
}

interface Condition {
  type: string;
  status: string;
  observedGeneration?: number;
}

export function condition(object: LiveObject | undefined, type: string): Condition | undefined {
  const status = object?.status as { conditions?: Condition[] } | undefined;
  return status?.conditions?.find((candidate) => candidate.type === type);
}
