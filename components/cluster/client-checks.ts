import { applicationSecrets, ConfigError, type ConfigProblem, type EtcdSpec, isDnsLabel, keyName } from "../../config";
import { isDeferred } from "../arguments/inputs";
import type { EtcdClientOptions } from "../certificates/client-types";

/** Validates the options of `client()` and fills in defaults. Like the other checks here, it throws `ConfigError`. */
export function readClientOptions(
  application: string,
  options: EtcdClientOptions,
): { name: string; mountPath: string; plaintext: boolean } {
  if (typeof application !== "string" || application === "")
    refuse("client(name)", application, "must be plain text", `Pass the name of an entry of ${keyName("tls.clients")}`);
  const { volumeName: name = "etcd", mountPath, plaintext = false, ...others } = options ?? {};
  const path = (option: string): string => `${callOf(application)}.${option}`;
  for (const key of Object.keys(others))
    refuse(path(key), undefined, "is not an option", "Use volumeName, mountPath or plaintext");
  if (typeof name !== "string" || !isDnsLabel(name))
    refuse(path("volumeName"), name, "must be a DNS label in plain text", "Write a name such as `etcd`");
  if (mountPath !== undefined && (typeof mountPath !== "string" || !mountPath.startsWith("/")))
    refuse(
      path("mountPath"),
      mountPath,
      "must be an absolute path in plain text",
      "Use a directory such as `/var/run/etcd`",
    );
  if (typeof plaintext !== "boolean")
    refuse(path("plaintext"), plaintext, "must be a plain boolean", "Write true or false");
  return { name, mountPath: mountPath ?? `/var/run/${name}`, plaintext };
}

/** Throws unless the members accept the way the application connects (plaintext, TLS or client certificate). */
export function assertAccess(spec: EtcdSpec, application: string, plaintext: boolean): void {
  const { tls } = spec;
  if (!tls) return;
  if (plaintext && !tls.client.alsoPlaintext)
    refuse(
      `${callOf(application)}.plaintext`,
      true,
      "the members accept only TLS",
      `Set ${keyName("tls.client.alsoPlaintext")}, or remove this option`,
    );
  if (!plaintext && tls.client.auth === "required") assertCertificate(spec, application);
}

/** A plaintext connection has no certificate, so a user without a password cannot sign in on it. */
export function plaintextWarning(spec: EtcdSpec, application: string): ConfigProblem | undefined {
  const { auth, tls } = spec;
  const user = auth?.enabled && tls ? auth.users?.find(({ name }) => name === application) : undefined;
  // When TLS is removed, the application gets the password of a new user, which has no certificate.
  const names = Object.keys(applicationSecrets(spec));
  if (!user || user.secretName || auth!.users!.some((each) => each.secretName && !names.includes(each.name)))
    return undefined;
  return {
    path: `${callOf(application)}.plaintext`,
    value: true,
    rule: `the user ${application} signs in with its certificate, which plaintext connections lack, so etcd denies the application's requests unless it sends the password of another user`,
    fix: "Remove this option until the application has such a password. See docs/tls.md#remove-tls",
  };
}

export function assertCertificate(spec: EtcdSpec, application: string): void {
  const names = Object.keys(applicationSecrets(spec));
  if (names.includes(application)) return;
  const others = names.length > 0 ? `, or use one of its names: ${names.join(", ")}` : "";
  const usual = `Add { name: ${JSON.stringify(application)} } to ${keyName("tls.clients")}${others}`;
  const given = `With ${keyName("tls.secrets")}, mount a certificate of your own and the ConfigMap named in the trustBundleName output`;
  const fix = !spec.tls ? `Ask for its files only while ${keyName("tls")} is set` : spec.tls.secrets ? given : usual;
  refuse(callOf(application), undefined, "the cluster has no certificate for this application", fix);
}

function callOf(application: string): string {
  return `client(${JSON.stringify(application)})`;
}

function refuse(path: string, value: unknown, rule: string, fix: string): never {
  throw new ConfigError([{ path, value: isDeferred(value) ? "an Output" : value, rule, fix }]);
}
