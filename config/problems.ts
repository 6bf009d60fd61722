import { containsPrivateKey } from "./pem";
import { pathName } from "./terms";

/** A reason to refuse the config or the update, or to warn. */
export interface ConfigProblem {
  /** Config key as `pulumi config set --path` takes it: `etcd:tls.certificates[1].duration`. */
  path: string;
  /** The current value, if there is one. */
  value?: unknown;
  /** What is wrong, or what the value must be. */
  rule: string;
  /** What to do about it, as an imperative sentence. */
  fix: string;
  /** Set if an object does not exist yet. The program may still create it before the update needs it. */
  missing?: true;
}

/** An invalid config. Carries every problem that was found, so that the user can fix them all at once. */
export class ConfigError extends Error {
  override readonly name = "ConfigError";

  constructor(readonly problems: ConfigProblem[]) {
    const lines = problems.map(describeProblem);
    super(
      lines.length === 1
        ? lines[0]
        : [`${lines.length} problems in the config:`, ...lines.map((line) => `  - ${line}`)].join("\n"),
    );
  }
}

/** `path`: the config key without its prefix, such as `tls.certificates[1].duration`. */
export function problem(path: string, value: unknown, rule: string, fix: string): ConfigProblem {
  return { path: `etcd:${path}`, value, rule, fix };
}

/** Omits a structured value that failed schema validation: it may have unknown keys that hold credentials. */
export function withoutContents(found: ConfigProblem): ConfigProblem {
  return hasKeys(found.value) ? { ...found, value: undefined } : found;
}

/** A string counts if it looks like JSON, YAML or `KEY=value`. */
function hasKeys(value: unknown): boolean {
  if (Array.isArray(value)) return value.some(hasKeys);
  if (typeof value === "string") return /["'\w]\s*(:\s|=)\s*\S|[{[].*:/s.test(value);
  return typeof value === "object" && value !== null && Object.keys(value).length > 0;
}

/** A problem without its config path. */
export type RuleAndFix = Pick<ConfigProblem, "rule" | "fix">;

/** Throws `ConfigError` if there are problems. */
export function refuse(problems: Iterable<ConfigProblem>): void {
  const found = [...problems];
  if (found.length > 0) throw new ConfigError(found);
}

/** One problem in one line: config path, value, rule, fix. */
export function describeProblem({ path, value, rule, fix }: ConfigProblem): string {
  const isShown = value !== undefined && !containsPrivateKey(value);
  const found = isShown ? ` = ${shortened(withoutLogins(JSON.stringify(value)))}` : "";
  // A rule may end with a quoted error, which has its own full stop.
  return `${pathName(path)}${found}: ${rule.replace(/(?<!\.)\.$/, "")}. ${fix}`;
}

/** Hides the user and the password of URLs. Such a password may contain unescaped slashes, as keys for S3 do. */
function withoutLogins(text: string): string {
  return text.replace(/(?<=:\/\/)[^\s"/:]*:[^\s"]*@/g, "[secret]@");
}

/** A PEM certificate would drown out the rest of the line. */
function shortened(text: string): string {
  return text.length > 120 ? `${text.slice(0, 100)}...` : text;
}

/** The path of a config key as `pulumi config set --path` takes it. */
export function keyPath(keys: readonly PropertyKey[]): string {
  return keys.reduce<string>(joinPath, "");
}

/** A key that contains dots goes in brackets: `limits["nvidia.com/gpu"]`. */
export function joinPath(path: string, key: PropertyKey): string {
  if (typeof key === "number") return `${path}[${key}]`;
  const name = String(key);
  if (/[.[\]"]/.test(name)) return `${path}["${name}"]`;
  return path === "" ? name : `${path}.${name}`;
}
