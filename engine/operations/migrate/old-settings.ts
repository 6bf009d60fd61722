import { chosenFlags, type EtcdSpec, keyName, quotaOf } from "../../../config";
import { bytes, type KubeCluster } from "../../cluster";
import type { LiveWorkload } from "../../ports";
import { oldFlag, secretAt } from "./old-flags";

/** A setting that the old members have and the config lacks. */
interface Lack {
  note?: string;
  warning?: string;
  /** The config keys and values that preserve the setting. */
  keys: Record<string, string>;
}

type Flag = (name: string) => Promise<string | undefined>;

/** Flags that map to a single config key, and how to format the value. */
const PLAIN: [flag: string, key: string, value: (number: number) => string][] = [
  ["heartbeat-interval", "heartbeatInterval", (ms) => `${ms}ms`],
  ["election-timeout", "electionTimeout", (ms) => `${ms}ms`],
  ["snapshot-count", "snapshotCount", String],
  ["max-request-bytes", "maxRequestSize", quantity],
  ["max-txn-ops", "maxTxnOps", String],
  ["max-concurrent-streams", "maxConcurrentStreams", String],
];

/** Reports where the new members would behave differently, and the command that preserves the old settings. */
export async function oldSettings(
  cluster: KubeCluster,
  old: LiveWorkload,
): Promise<{ notes: string[]; warnings: string[] }> {
  const { spec } = cluster;
  const flag: Flag = (name) => oldFlag(cluster, old, name);
  const members = `the members of StatefulSet ${spec.migrate!.statefulSet}`;
  const found = await Promise.all([
    quota(spec, flag),
    compaction(spec, flag),
    limits(spec, flag),
    tokens(spec, flag, old),
  ]);
  const lacks = found.filter((lack) => lack !== undefined);
  const keys = lacks.flatMap((lack) => Object.entries(lack.keys).map(([key, value]) => `--plaintext ${key}=${value}`));
  const command = `to keep the settings of ${members}: \`pulumi config set-all --path ${keys.join(" ")}\``;
  return {
    notes: [
      ...lacks.flatMap(({ note }) => (note ? [`${members} ${note}`] : [])),
      ...(keys.length > 0 ? [command] : []),
    ],
    warnings: lacks.flatMap(({ warning }) => (warning ? [`${members} ${warning}`] : [])),
  };
}

async function quota(spec: EtcdSpec, flag: Flag): Promise<Lack | undefined> {
  const extraArgs = { "quota-backend-bytes": (await flag("quota-backend-bytes")) ?? "0" };
  const theirs = quotaOf({ ...spec, settings: {}, extraArgs });
  if (!(theirs > quotaOf(spec))) return undefined;
  const isLimited = Number.isFinite(theirs);
  return {
    note: `have ${isLimited ? `a quota of ${bytes(theirs)}` : "no quota"}, and the new ones ${bytes(quotaOf(spec))}: the smaller one applies to all. To keep theirs, set ${keyName("settings.quota")}`,
    keys: isLimited ? { "settings.quota": quantity(theirs) } : {},
  };
}

async function compaction(spec: EtcdSpec, flag: Flag): Promise<Lack | undefined> {
  const [retention, mode = "periodic"] = [await flag("auto-compaction-retention"), await flag("auto-compaction-mode")];
  if (!compacts(retention) || compacts(chosenFlags(spec)["auto-compaction-retention"])) return undefined;
  return {
    note: `compact their history (mode ${mode}, retention ${retention}), and the new ones do not: it grows without limit once a new member leads. To keep that, set ${keyName("settings.autoCompaction")}`,
    keys: ifPlain({ "settings.autoCompaction.mode": mode, "settings.autoCompaction.retention": retention }),
  };
}

function compacts(retention = ""): boolean {
  return !/^(0+[a-z]*)?$/.test(retention);
}

/** The old members' limits that the config does not set. A limit that the user has set may differ on purpose. */
async function limits(spec: EtcdSpec, flag: Flag): Promise<Lack> {
  const open = PLAIN.filter(([name]) => chosenFlags(spec)[name] === undefined);
  const values = await Promise.all(open.map(([name]) => flag(name)));
  const keys = open.flatMap(([, key, write], index) => {
    const value = values[index] ?? "";
    return /^[1-9]\d*$/.test(value) ? [[`settings.${key}`, write(Number(value))]] : [];
  });
  return { keys: Object.fromEntries(keys) };
}

/** Clients send a token issued by one member to the other members, so all must accept it. */
async function tokens(spec: EtcdSpec, flag: Flag, old: LiveWorkload): Promise<Lack | undefined> {
  const [type, ...given] = ((await flag("auth-token")) ?? "").split(",");
  // Without a user, no client has a token.
  if (type !== "jwt" || !spec.auth || spec.extraArgs["auth-token"] !== undefined) return undefined;
  const options = new Map(given.map((option) => option.split("=") as [string, string]));
  const source = secretAt(old, options.get("priv-key") ?? "/");
  const [signMethod, ttl = "5m"] = [options.get("sign-method"), options.get("ttl")];
  const { jwt } = spec.auth;
  // A copy of the old Secret works just as well, and outlives the old chart.
  if (jwt && jwt.signMethod === signMethod) return undefined;
  const theirs = { secretName: source?.secretName, key: source?.key, signMethod, ttl };
  return {
    warning: `issue JWT tokens that the new members do not accept: a client that knows endpoints of both fails. Set ${keyName("auth.jwt")} to their key and method, or give each client the endpoints of one side only`,
    keys: ifPlain(Object.fromEntries(Object.entries(theirs).map(([key, value]) => [`auth.jwt.${key}`, value]))),
  };
}

/**
 * Returns all keys or none. The values come from somebody else's object, and end up in a command that users paste into a
 * shell.
 */
function ifPlain(keys: Record<string, string | undefined>): Record<string, string> {
  return Object.values(keys).every((value = "") => /^[\w.-]+$/.test(value)) ? (keys as Record<string, string>) : {};
}

function quantity(size: number): string {
  const exponent = [3, 2, 1].find((each) => size % 1024 ** each === 0) ?? 0;
  return `${size / 1024 ** exponent}${["", "Ki", "Mi", "Gi"][exponent]}`;
}
