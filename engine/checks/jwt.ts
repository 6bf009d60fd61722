import { createPrivateKey } from "node:crypto";
import { type CodedProblem, codedProblem, type JwtSpec, keyName } from "../../config";
import type { KubeCluster } from "../cluster";

const CURVES: Record<string, string> = { ES256: "prime256v1", ES384: "secp384r1", ES512: "secp521r1" };

/** A member does not start with an unusable key. The messages never quote the key. */
export async function jwtProblems(cluster: KubeCluster): Promise<CodedProblem[]> {
  const { auth, namespace } = cluster.spec;
  if (!auth?.jwt) return [];
  const { secretName, key, signMethod } = auth.jwt;
  const name = `Secret ${namespace}/${secretName}`;
  const secret = await cluster.get("v1", "Secret", secretName);
  if (!secret) {
    const fix = `Create it (kubectl -n ${namespace} create secret generic ${secretName} --from-file=${key}=FILE)`;
    return [
      {
        ...codedProblem("ETCD_AUTH_FAILED", "auth.jwt.secretName", secretName, `${name} does not exist`, fix),
        missing: true,
      },
    ];
  }
  const entries = new Map(Object.entries((secret.data ?? {}) as Record<string, string>));
  const content = entries.get(key);
  if (!content) {
    const fix = `Choose from its entries: ${[...entries.keys()].join(", ") || "it has none"}`;
    return [codedProblem("ETCD_AUTH_FAILED", "auth.jwt.key", key, `${name} has nothing under this name`, fix)];
  }
  const fault = keyFault(Buffer.from(content, "base64").toString(), signMethod);
  const fix = `Correct the entry, or ${keyName("auth.jwt.signMethod")}. \`openssl pkey -in FILE\` writes a key as etcd reads it`;
  return fault ? [codedProblem("ETCD_AUTH_FAILED", "auth.jwt.key", key, `this entry of ${name} ${fault}`, fix)] : [];
}

function keyFault(text: string, method: JwtSpec["signMethod"]): string | undefined {
  if (method.startsWith("HS")) return undefined;
  // etcd reads the first block only, and Go finds none after a byte order mark.
  const [, label = ""] = /^-----BEGIN ([A-Z ]+)-----/m.exec(text) ?? [];
  if (!/^(RSA |EC )?PRIVATE KEY$/.test(label)) return "must begin with a private key in PEM, without a passphrase";
  try {
    const { asymmetricKeyType: type, asymmetricKeyDetails: details } = createPrivateKey({ key: text, passphrase: "" });
    const curve = CURVES[method];
    if (curve ? details?.namedCurve === curve : type === "rsa") return undefined;
    return `has a key of type ${details?.namedCurve ?? type}, but ${method} needs ${curve ?? "rsa"}`;
  } catch {
    return "has a private key that is damaged, or has a passphrase";
  }
}
