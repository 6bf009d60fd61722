import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { parse, YAMLParseError } from "yaml";
import { KubeError } from "./error";

/** The fields are those of client-go. The JavaScript client's own reader drops several, such as `tokenFile`. */
export interface KubeCluster {
  server: string;
  "certificate-authority"?: string;
  "certificate-authority-data"?: string;
  "insecure-skip-tls-verify"?: boolean;
  "tls-server-name"?: string;
  "proxy-url"?: string;
  extensions?: { name: string; extension: unknown }[];
}

export interface ExecPlugin {
  command: string;
  apiVersion?: string;
  env?: { name: string; value: string }[] | null;
  provideClusterInfo?: boolean;
}

export interface KubeUser {
  "client-certificate"?: string;
  "client-certificate-data"?: string;
  "client-key"?: string;
  "client-key-data"?: string;
  token?: string;
  tokenFile?: string;
  username?: string;
  password?: string;
  as?: string;
  "as-uid"?: string;
  "as-groups"?: string[];
  "as-user-extra"?: Record<string, string[]>;
  "auth-provider"?: object;
  exec?: ExecPlugin;
}

export interface KubeconfigFile {
  "current-context"?: string;
  clusters?: { name: string; cluster?: KubeCluster }[];
  users?: { name: string; user?: KubeUser }[];
  contexts?: { name: string; context?: { cluster?: string; user?: string } }[];
}

export function readKubeconfig(path: string): KubeconfigFile {
  const read = (): string => new TextDecoder("utf-8", { fatal: true }).decode(readFileSync(path));
  return withPathsIn(dirname(path), parseKubeconfig(path, read));
}

const NOT_UTF8 = "it is not UTF-8 (Windows PowerShell's `>` writes UTF-16), so save it as UTF-8";

export function parseKubeconfig(origin: string, read: () => string): KubeconfigFile {
  let file: KubeconfigFile;
  try {
    file = parse(read(), { uniqueKeys: false, merge: true, logLevel: "error" }) ?? {};
  } catch (error) {
    const { code = "invalid YAML" } = error as { code?: string };
    // The message of a YAML error quotes the lines around the mistake, which may contain a token or a key.
    const why = error instanceof YAMLParseError ? `invalid YAML at line ${error.linePos?.[0].line}` : code;
    throw invalid(`${origin} cannot be read: ${code === "ERR_ENCODING_INVALID_ENCODED_DATA" ? NOT_UTF8 : why}`);
  }
  const isList = (list: unknown): boolean => Array.isArray(list) && list.every(Boolean);
  if (
    typeof file !== "object" ||
    Array.isArray(file) ||
    ![file.clusters, file.users, file.contexts].every((list) => isList(list ?? []))
  )
    throw invalid(`${origin} cannot be read: not a kubeconfig`);
  const [wrong] = wrongTexts(file);
  if (wrong) throw invalid(`${origin} cannot be read: ${wrong} must be a string`);
  return file;
}

const TEXTS =
  /^(server|proxy-url|tls-server-name|tokenFile|command|(certificate-authority|client-certificate|client-key)(-data)?)$/;

/** The paths of string fields that have another type, which can happen if a program passes the kubeconfig as an object. */
function wrongTexts({ clusters, users }: KubeconfigFile): string[] {
  const within = (path: string, entry: object | undefined): string[] =>
    Object.entries(entry ?? {})
      .filter(([key, value]) => TEXTS.test(key) && typeof (value ?? "") !== "string")
      .map(([key]) => `${path}.${key}`);
  return [
    ...(clusters ?? []).flatMap(({ cluster }, index) => within(`clusters[${index}].cluster`, cluster)),
    ...(users ?? []).flatMap(({ user }, index) => [
      ...within(`users[${index}].user`, user),
      ...within(`users[${index}].user.exec`, user?.exec),
    ]),
  ];
}

/** Relative paths are resolved against the file's directory. A command without a path separator is looked up on PATH. */
function withPathsIn(folder: string, file: KubeconfigFile): KubeconfigFile {
  for (const { cluster } of file.clusters ?? [])
    if (cluster?.["certificate-authority"])
      cluster["certificate-authority"] = resolve(folder, cluster["certificate-authority"]);
  for (const user of (file.users ?? []).flatMap((each) => each.user ?? [])) {
    for (const key of ["client-certificate", "client-key", "tokenFile"] as const)
      user[key] &&= resolve(folder, user[key]);
    if (user.exec && /[/\\]/.test(user.exec.command)) user.exec.command = resolve(folder, user.exec.command);
  }
  return file;
}

export function invalid(detail: string): KubeError {
  return new KubeError({ reason: "Kubeconfig", server: "(not known)", verb: "read", object: "kubeconfig", detail });
}
