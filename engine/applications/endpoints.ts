import { CLIENT_PORT, canonicalIp, METRICS_PORT, METRICS_TLS_PORT, PEER_PORT } from "../../config";

/** The configuration that one container receives. */
export interface Settings {
  /** Its command line together with its environment variables, followed by each of its files. */
  texts: string[];
  /** Whether it reads the cluster's trust bundle or one of its certificates. */
  readsOurFiles: boolean;
}

/** An address of the cluster in the settings of a pod. */
export interface Endpoint {
  /** Lowercase, without brackets or a trailing dot. */
  host: string;
  usesTls: boolean;
}

export interface Target {
  isHost(host: string): boolean;
  /** Whether a wildcard in the server certificate covers the host. Other programs may have such names too. */
  mayBeHost(host: string): boolean;
  httpPort?: number | undefined;
  nodePort?: number | undefined;
}

interface Mention {
  host: string;
  /** Absent if the address does not say. */
  usesTls: boolean | undefined;
}

/** Stands in for a variable with an unknown value, such as a member ordinal or a port. */
export const ANY_NUMBER = "0";

const ADDRESS =
  /(?<![\w./@-])(?:([a-z][a-z0-9+]{1,15}):\/{2,3}(?:[^\s/@,]{1,200}@)?)?(\[[0-9a-f]*:[0-9a-f:]+\]|[a-z0-9][\w.-]*)(?::(\d+))?/gi;
const TLS_SCHEME = /(^|\+)(https|grpcs|etcds|tls|ssl)$/i;

/**
 * What must precede a name with no dot or port to make it an address. Elsewhere, `etcd` may be a program or store type.
 */
const ADDRESS_KEY =
  /((host(_?name)?|endpoint|addr|address|server|service|url|uri|node|machine)(e?s)?["']?[=:\s]|etcd=)[\s"'[-]*$/i;
const CLIENT_PORT_FOLLOWS = new RegExp(`^["']?\\s+["']?${CLIENT_PORT}\\b`);
const OTHER_PORT = new RegExp(`\\b(${[PEER_PORT, METRICS_PORT, METRICS_TLS_PORT].join("|")})\\b`);

/** etcdctl's TLS settings, and settings that mention both etcd and TLS. A program's own `--tls-cert-file` is neither. */
const TLS_KEYS = [
  /-{0,2}(trusted[-_])?ca[-_]?(cert|file|path)([-_]?(file|path))?/,
  /--cert/,
  /[\w.-]{0,40}etcd[\w.-]{0,40}?(tls|ssl|cert|cafile|[-_.]ca(?![a-z]))[\w.-]{0,40}/,
].map(({ source }) => source);
const TLS_SETTING = new RegExp(
  `(?<![\\w./=-])(?<key>${TLS_KEYS.join("|")})["']?(?:[ \\t]*[=:][ \\t]*|[ \\t]+|$)["']?(?<value>[^\\s"',]*)`,
  "gim",
);
const HTTPS_SETTING = /(etcd[\w.-]{0,20}|(?<![\w.-])-{0,2})(scheme|protocol)["']?[=:\s]+["']?https\b/i;

/** Programs that only wait for a name or a port, and so need no certificate. */
const WAITS = /(?<![\w.-])(nc|ncat|netcat|nslookup|getent|wait-for[\w.-]*|wait4x|dockerize)\s/;

/** Without a scheme, etcd's client libraries use TLS only if they are given certificates. */
export function endpointsIn(containers: Settings[], target: Target): Endpoint[] {
  const found = containers.map(({ texts, readsOurFiles }) => {
    const mentions = texts.map((text) => mentionsIn(text, target));
    const hasTls = (index: number): boolean =>
      readsOurFiles || asksForTls(texts[index]!) || mentions[index]!.some(({ usesTls }) => usesTls);
    // The command line and the variables apply to every file.
    return mentions.flatMap((some, index) => {
      const isSecured = some.length > 0 && (hasTls(index) || hasTls(0));
      return some.map(({ host, usesTls }) => ({
        host,
        usesTls: usesTls ?? isSecured,
        onlyWaits: usesTls === undefined && WAITS.test(texts[index]!),
      }));
    });
  });
  const anyTls = containers.some(({ readsOurFiles }) => readsOurFiles) || found.flat().some(({ usesTls }) => usesTls);
  return found
    .flat()
    .flatMap(({ onlyWaits, ...endpoint }) => (onlyWaits && !endpoint.usesTls && anyTls ? [] : endpoint));
}

function mentionsIn(text: string, { isHost, mayBeHost, nodePort, httpPort }: Target): Mention[] {
  const mentions: Mention[] = [];
  for (const { 0: whole, 1: scheme, 2: name, 3: port, index } of text.matchAll(ADDRESS)) {
    const bare = name!.toLowerCase().replace(/^\[|\]$|\.$/g, "");
    const host = canonicalIp(bare) ?? bare;
    if (!isHost(host) && !(Number(port) === CLIENT_PORT && mayBeHost(host))) continue;
    const end = index + whole.length;
    const isForClients =
      port === undefined
        ? isAddress(text.slice(Math.max(0, index - 80), index), whole, text.slice(end, end + 20)) &&
          !wantsOtherPort(text)
        : [CLIENT_PORT, httpPort, nodePort, Number(ANY_NUMBER)].includes(Number(port));
    if (isForClients) mentions.push({ host, usesTls: usesTls(scheme) });
  }
  return mentions;
}

/** Schemes such as `etcd://` and `dns:///` choose a driver or a resolver, and leave TLS to other settings. */
function usesTls(scheme = ""): boolean | undefined {
  if (TLS_SCHEME.test(scheme)) return true;
  return /(^|\+)http$/i.test(scheme) ? false : undefined;
}

function isAddress(before: string, name: string, after: string): boolean {
  const isKey = /^["']?[=:]/.test(after);
  return !isKey && (/[.:]/.test(name) || CLIENT_PORT_FOLLOWS.test(after) || ADDRESS_KEY.test(before));
}

function wantsOtherPort(text: string): boolean {
  return OTHER_PORT.test(text) && !text.includes(String(CLIENT_PORT));
}

function asksForTls(text: string): boolean {
  const isOn = ({ 0: whole, groups }: RegExpExecArray): boolean => {
    const { key, value } = groups!;
    // A flag without a value is on, and an empty variable is off.
    if (value === "") return !/[=:]/.test(whole) && key!.startsWith("--");
    return !/^(false|no|off|0|none|null|disabled?)$/i.test(value!) && !/disable|insecure|skip/i.test(key!);
  };
  return HTTPS_SETTING.test(text) || [...text.matchAll(TLS_SETTING)].some(isOn);
}
