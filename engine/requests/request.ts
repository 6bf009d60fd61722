import {
  type ConfigProblem,
  type EtcdSpec,
  isSnapshot,
  keyName,
  problem,
  type RuleAndFix,
  withoutToken,
} from "../../config";

/** The config keys whose values are one-time requests. */
const KEYS = {
  restore: "backup.restore.snapshot",
  recover: "rollout.recover",
  replace: "rollout.replace",
  defragment: "maintenance.defragment",
} as const;

export type RequestKind = keyof typeof KEYS;

export const DESTRUCTIVE: readonly RequestKind[] = ["restore", "recover", "replace"];
export const EVERY_REQUEST: readonly RequestKind[] = [...DESTRUCTIVE, "defragment"];

/** A one-time request. */
export interface Request {
  kind: RequestKind;
  value: string;
  /** The request's other config keys. Changing them retries a declined request. */
  terms?: string | undefined;
}

export function requestOf({ backup, rollout, maintenance }: EtcdSpec, kind: RequestKind): Request | undefined {
  if (kind !== "restore") {
    const value = kind === "defragment" ? maintenance?.defragment : rollout[kind];
    return value === undefined ? undefined : { kind, value };
  }
  if (!backup?.restore) return undefined;
  const { snapshot, discard, from } = backup.restore;
  const place = [from?.claim, from?.s3?.bucket, from?.s3?.prefix, from?.remote?.path];
  const terms = [discard && "discard", ...place].filter(Boolean).join(" ");
  return { kind, value: snapshot, ...(terms && { terms }) };
}

/** The request for the data of a snapshot, or of a member. */
export function dataRequest(value: string): Request {
  return { kind: isSnapshot(value) ? "restore" : "recover", value };
}

export function isSame(a: Request, b: Request | undefined): boolean {
  return a.kind === b?.kind && a.value === b.value;
}

/** Adds the spec's destructive requests to a list. */
export function withDestructive(requests: Request[], spec: EtcdSpec): Request[] {
  const own = DESTRUCTIVE.flatMap((kind) => requestOf(spec, kind) ?? []).map(({ kind, value }) => ({ kind, value }));
  return [...requests, ...own.filter((request) => !requests.some((each) => isSame(each, request)))];
}

export function requestProblem({ kind, value }: Request, { rule, fix }: RuleAndFix): ConfigProblem {
  return problem(KEYS[kind], value, rule, fix);
}

/** Formats a request as a line of the config. */
export function requestText({ kind, value }: Request): string {
  return `${keyName(KEYS[kind])}: ${value}`;
}

/** The same request with a value that was never used. */
export function anew({ kind, value }: Request, used: Request[]): Request {
  for (let token = 2; ; token++) {
    const next = { kind, value: `${withoutToken(value)}/${token}` };
    if (next.value !== value && !used.some((each) => isSame(each, next))) return next;
  }
}

/** The request itself if its value was never used, or else the same with a token. */
export function unused(request: Request, used: Request[]): Request {
  return used.some((each) => isSame(each, request)) ? anew(request, used) : request;
}
