import * as pulumi from "@pulumi/pulumi";
import { isDeciding, keyName, type ParsedConfig, withoutUndefined } from "../../config";
import { deferredValues, isDeferred } from "./inputs";
import { readingArgsOf } from "./run-error";
import { refuse, secretProblems } from "./secrets";

export type Args = Record<string, unknown>;

/** The component-specific part of reading arguments. */
export interface Reader<T> {
  /** Name of the component. */
  component: string;
  /** @throws ConfigError */
  parse(args: Args): T;
  /** The arguments that decide which resources exist, with placeholders for the other required arguments. */
  decidingOnly(args: Args): Args;
  /** Whether the value at a path decides which resources exist. Default: the rule for a cluster's keys. */
  isDeciding?(path: string): boolean;
  /** Why a secret is refused as an argument, and what to do instead. */
  secretRule: string;
  warn(problem: ParsedConfig["warnings"][number]): void;
}

/** The validated arguments of a component. */
export interface ReadArgs<T> {
  /** A plain value with placeholders for Outputs. Keys that decide which resources exist have their real values. */
  withPlaceholders: T;
  /** The actual values. An Output if any argument is an Output. */
  resolved: pulumi.Input<T>;
  /**
   * True if the program itself may create the cluster's prerequisites, such as its issuer or hosts, so that a preview
   * may not find them yet. That is the case if an argument is an Output or the component has `dependsOn`.
   */
  awaits: true | undefined;
}

/**
 * Throws `RunError` listing every invalid key. Outputs are validated once they are known: in the preview, or in the
 * update if they come from a new resource.
 */
export function readArgs<T extends Pick<ParsedConfig, "warnings">>(
  given: Args,
  opts: pulumi.ComponentResourceOptions | undefined,
  { component, parse, decidingOnly, isDeciding: decides, secretRule, warn }: Reader<T>,
): ReadArgs<T> {
  const args = withoutUndefined(given, isDeferred);
  const read = (known: Args) => {
    const parsed = readingArgsOf(component, () => parse(known));
    parsed.warnings.forEach(warn);
    return parsed;
  };
  const deferred = deferredValues(args);
  if (deferred.length === 0) {
    const parsed = read(args);
    return { withPlaceholders: parsed, resolved: parsed, awaits: hasDependencies(opts) || undefined };
  }
  refuseDeciding(component, deferred, decides);
  const withPlaceholders = readingArgsOf(component, () => parse(decidingOnly(args)));
  const refuseAll = (problems: string[]) => readingArgsOf(component, () => refuse(problems));
  const problems = pulumi.all([secretProblems(deferred, secretRule), emptyProblems(deferred)]);
  const resolved = pulumi
    .all([pulumi.output(args), problems.apply((all) => refuseAll(all.flat()))])
    .apply(([known]) => read(known as Args)) as pulumi.Output<T>;
  return { withPlaceholders, resolved, awaits: true };
}

/** Keys whose value may be an Output, although their presence decides which resources exist. */
const DECIDING_IF_SET = /^(migrate|(tls\.issuer\.)?issuerRef|tls\.secrets\.metrics-exporter)$/;

/** Such an Output must not resolve to undefined, because the resources are declared before its value is known. */
function emptyProblems(deferred: [path: string, value: unknown][]): pulumi.Output<string[]> {
  const rule = "must have a value, because the key decides which resources exist. Leave the key out instead";
  const found = deferred
    .filter(([path]) => DECIDING_IF_SET.test(path))
    .map(([path, value]) =>
      pulumi
        .output(value as object | undefined)
        .apply((known) => (known === undefined ? [`${keyName(path)} = an empty Output: ${rule}`] : [])),
    );
  return pulumi.all(found).apply((problems) => problems.flat());
}

/** Throws `RunError` listing every Output that would decide which resources exist. */
export function refuseDeciding(
  component: string,
  deferred: [path: string, value: unknown][],
  decides: (path: string) => boolean = isDeciding,
): void {
  const rule = "must be known when the program runs, because it decides which resources exist. Use a plain value";
  const paths = deferred.map(([path]) => path);
  const problems = paths.filter((path) => decides(path)).map((path) => `${keyName(path)} = an Output: ${rule}`);
  readingArgsOf(component, () => refuse(problems));
}

/** The part of `tls` that decides which resources exist, for `Reader.decidingOnly`. */
export function decidingTls({ tls }: Args): Args {
  if (tls === undefined || tls === null) return {};
  const { ca, secrets, issuer, issuerRef, certificates, clients, rotate, pauseCAChange } = tls as Args;
  // Alongside another certificate source, an `issuerRef` Output is valid only if it resolves to undefined.
  const mayBeAbsent = isDeferred(issuerRef) && (ca ?? secrets ?? issuer) !== undefined;
  const made = (certificates ?? []) as Args[];
  return {
    tls: {
      ...(ca !== undefined && { ca }),
      ...(rotate !== undefined && { rotate }),
      ...(pauseCAChange !== undefined && { pauseCAChange }),
      ...(secrets !== undefined && {
        secrets: Object.fromEntries(
          Object.entries(secrets as Args).map(([alias, name]) => [alias, name == null ? name : "secret"]),
        ),
      }),
      ...(issuer !== undefined && { issuer: decidingIssuer(issuer) }),
      ...(issuerRef !== undefined && !mayBeAbsent && { issuerRef: { name: "issuer" } }),
      ...(clients !== undefined && {
        clients: Array.isArray(clients) ? clients.map(({ name }: Args) => ({ name })) : clients,
      }),
      ...(certificates !== undefined && {
        certificates: made.map(({ alias, sameAs }) => ({ alias, ...(sameAs !== undefined && { sameAs }) })),
      }),
    },
  };
}

function decidingIssuer(issuer: unknown): unknown {
  if (typeof issuer !== "object" || issuer === null) return issuer;
  const { generation, issuerRef } = issuer as Args;
  return { generation, ...(issuerRef !== undefined && { issuerRef: { name: "issuer" } }) };
}

function hasDependencies(opts: pulumi.ComponentResourceOptions | undefined): boolean {
  const given = opts?.dependsOn;
  return given !== undefined && !(Array.isArray(given) && given.length === 0);
}
