import { asTlsInput, type HostsConfig } from "../input";
import { clientListeners } from "../names";
import { type ConfigProblem, joinPath, problem } from "../problems";
import { keyName } from "../terms";
import type { Alias, EtcdSpec, HostSpec, TlsSpec } from "../types";
import { admissionProblems } from "./admission";
import { retentionProblems } from "./backup";
import { flagProblems } from "./etcd-flags";
import { describesCertificates, generationProblems } from "./generation";
import { goVariableProblems } from "./go-variables";
import { repeated } from "./repeated";
import { requestProblems } from "./restore";
import { allowedNameProblems, riskyFlagProblems } from "./risky-flags";
import { settingsProblems } from "./settings";
import { cipherProblems, tlsProblems } from "./tls";

/**
 * Rules for `EtcdHosts` that need more than one key.
 *
 * @param own the certificates of `tls.ca`
 * @param provided the certificates that the program provides
 */
export function* hostsProblems(
  { hosts, binary, settings, tls, backup, dataDir, configDir }: HostsConfig,
  spec: EtcdSpec,
  own: TlsSpec | undefined,
  provided: readonly Alias[],
): Iterable<ConfigProblem> {
  yield* repeated("hosts", "name", hosts, "Give each host its own name");
  yield* repeated("hosts", "address", hosts, "Give each host its own address");
  yield* binaryProblems(binary);
  yield* requestProblems(spec);
  if (backup) yield* retentionProblems(backup.retention);
  if (backup) yield* directoryProblems(backup.directory, { dataDir, configDir });
  yield* nulProblems(spec);
  yield* flagProblems(spec);
  yield* goVariableProblems(spec);
  yield* settingsProblems(settings, spec);
  yield* riskyFlagProblems(spec);
  if (!tls) return;
  yield* admissionProblems(spec);
  yield* loopbackProblems(spec);
  if (own && provided.length === 0) {
    yield* tlsProblems(asTlsInput(tls), { ...spec, tls: own });
    yield* allowedNameProblems(spec.extraArgs, { tls: own });
    return;
  }
  yield* cipherProblems(tls);
  if (own) {
    const rule = "cannot be combined with certificates that the program provides";
    yield problem("tls.ca", undefined, rule, "Keep one of the two");
    return;
  }
  const rule = `requires ${keyName("tls.ca")} or caKey: the program provides the certificates`;
  const fix = "Remove it, or set one of the two";
  if (tls.clients?.length) yield problem("tls.clients", undefined, rule, fix);
  if (describesCertificates(tls.certificates)) yield problem("tls.certificates", undefined, rule, fix);
  yield* generationProblems(tls.certificates, provided);
  if (tls.rotate !== undefined) yield problem("tls.rotate", undefined, rule, fix);
  if (tls.trustedCAs.length > 0) yield problem("tls.trustedCAs", undefined, rule, "Add these CAs to `ca`");
}

/** `caKey` is a source of certificates, like `tls.ca` and `certificates`. */
export function* caKeyProblems({ tls }: HostsConfig, provided: readonly Alias[]): Iterable<ConfigProblem> {
  const other = tls?.ca ? keyName("tls.ca") : provided.length > 0 ? "certificates" : undefined;
  const fix = `To sign with the CA in \`ca\`, remove ${other}. Otherwise remove caKey`;
  if (other) yield problem("caKey", undefined, `cannot be combined with ${other}`, fix);
}

function* loopbackProblems({ hosts, settings }: EtcdSpec): Iterable<ConfigProblem> {
  if (!hosts!.plaintextOnLoopback) return;
  const path = "tls.client.plaintextOnLoopback";
  if (settings?.httpPort !== undefined) {
    const rule = `cannot be combined with ${keyName("settings.httpPort")}: a gRPC-only port cannot serve both schemes`;
    yield problem(path, true, rule, "Remove one of the two");
  }
  const sharing = (host: HostSpec): string | undefined =>
    clientListeners(host).find((address) => /^(127\..*|0\.0\.0\.0|::)$/.test(address));
  const shared = hosts!.members.find(sharing);
  if (!shared) return;
  const rule = `needs a dedicated listener on 127.0.0.1, but ${shared.name} listens on ${sharing(shared)}`;
  const key = shared.clientListenAddresses ? "clientListenAddresses" : "listenAddress";
  yield problem(
    path,
    true,
    rule,
    `Set its ${key} to the host's IP address, or use ${keyName("tls.client.alsoPlaintext")}`,
  );
}

/** systemd would ignore the whole line. */
function* nulProblems({ extraArgs, extraEnv }: EtcdSpec): Iterable<ConfigProblem> {
  const values = [
    ...Object.entries(extraArgs).map(([flag, value]) => [joinPath("extraArgs", flag), value] as const),
    ...extraEnv.map(({ value }, index) => [`extraEnv[${index}].value`, value] as const),
  ];
  for (const [path, value] of values)
    if (value.includes("\0")) yield problem(path, undefined, "must not contain a NUL character", "Remove it");
}

function* directoryProblems(directory: string, others: Record<string, string>): Iterable<ConfigProblem> {
  for (const [key, folder] of Object.entries(others)) {
    if (!`${directory}/`.startsWith(`${folder}/`)) continue;
    const rule = `must not be in ${keyName(key)} (${folder}), where updates delete files`;
    yield problem("backup.directory", directory, rule, "Choose another directory, preferably on another disk");
  }
}

function* binaryProblems({ path, file, sha256 }: HostsConfig["binary"]): Iterable<ConfigProblem> {
  if (file !== undefined && path !== undefined) {
    const rule = "cannot be combined with file: pulumi-etcd chooses the path of the copied file";
    yield problem("binary.path", path, rule, "Remove one of the two");
  } else if (file !== undefined && sha256 === undefined) {
    const fix = "Set it to the file's `sha256sum`";
    yield problem("binary.sha256", undefined, `is required with ${keyName("binary.file")}`, fix);
  } else if (file === undefined && sha256 !== undefined) {
    const fix = "Write the path of the file, or remove sha256";
    yield problem("binary.file", undefined, `is required with ${keyName("binary.sha256")}`, fix);
  }
}
