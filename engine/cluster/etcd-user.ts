import type { AuthSpec, EtcdSpec } from "../../config";
import { finalStage, quote } from "../../manifests";
import type { EtcdUser, KubePorts } from "../ports";
import { Refusal } from "./refusal";

/** The name of etcd's administrator user and of its role. etcd cannot enable authentication without them. */
export const ROOT = "root";

/** Config path of the user's Secret. */
export const AUTH_PATH = "etcd:auth.secretName";

/** The command that creates a user's Secret. */
export function makeSecret(namespace: string, name = "NAME", user = ROOT): string {
  return `\`kubectl -n ${namespace} create secret generic ${name} --type=kubernetes.io/basic-auth --from-literal=username=${quote(user)} --from-literal=password=PASSWORD\``;
}

/** Reads the user for calls to the members; see `readVersionedUser`. */
export async function readUser(ports: KubePorts, namespace: string, { secretName }: AuthSpec): Promise<EtcdUser> {
  const { version: _, ...user } = await readVersionedUser(ports, namespace, { name: ROOT, secretName }, AUTH_PATH);
  return user;
}

/**
 * Reads a user, and the version of its Secret, which changes with the password. The user is kept in memory only. Throws
 * `Refusal` with this config path if the Secret does not exist or lacks a key; the error never quotes the Secret.
 */
export async function readVersionedUser(
  { kube }: KubePorts,
  namespace: string,
  { name: user, secretName }: { name: string; secretName: string },
  path: string,
): Promise<EtcdUser & { version: string | undefined }> {
  const secret = await kube.get("v1", "Secret", namespace, secretName);
  const found = { code: "ETCD_AUTH_FAILED", path, value: secretName } as const;
  if (!secret) {
    const rule = `Secret ${namespace}/${secretName} does not exist`;
    const fix = `Create it (${makeSecret(namespace, secretName, user)}), or name a Secret that exists`;
    throw new Refusal([{ ...found, rule, fix, missing: true }]);
  }
  const { username, password, formerPassword } = (secret.data ?? {}) as Record<string, string>;
  if (username && password) {
    return {
      name: decode(username),
      password: decode(password),
      ...(formerPassword && { formerPassword: decode(formerPassword) }),
      version: secret.metadata.resourceVersion,
    };
  }
  const lacking = [username ? [] : "username", password ? [] : "password"].flat().join(" and no ");
  const rule = `Secret ${namespace}/${secretName} must have the keys username and password, but has no ${lacking}`;
  const fix = `Add what is missing, or name another Secret (${makeSecret(namespace, "NAME", user)})`;
  throw new Refusal([{ ...found, rule, fix }]);
}

function decode(base64: string): string {
  return Buffer.from(base64, "base64").toString();
}

/** Whether clients present a certificate during and after the rolling restarts. */
export function showsCertificates(spec: EtcdSpec): boolean {
  return finalStage(spec).client === "tls" && spec.tls?.client.auth === "required";
}

/** The command that deletes an etcd user, for messages. */
export function deleteUserCommand(name: string): string {
  return `\`etcdctl user delete ${quote(name)}\``;
}

/** The command that creates an etcd user, for messages. It prompts for the password. */
export function addUserCommand(name: string, hasPassword: boolean): string {
  return `\`etcdctl user add ${quote(name)}${hasPassword ? "" : " --no-password"}\``;
}
