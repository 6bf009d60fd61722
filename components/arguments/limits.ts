import type * as pulumi from "@pulumi/pulumi";
import { amountProblems, ConfigError, type ConfigProblem, type EtcdSpec, LIMITS, shapeProblems } from "../../config";
import { limitProblems } from "../../manifests";
import type { LastSpec } from "./fixed-values";
import { isDeferred, mapInput } from "./inputs";
import { readingArgsOf } from "./run-error";

function refuse(component: string, problems: ConfigProblem[]): void {
  readingArgsOf(component, () => {
    if (problems.length > 0) throw new ConfigError(problems);
  });
}

/** Throws `RunError` for arguments that are too large, too deep, or contain themselves. It must be the first to read them. */
export function assertShape(component: string, args: unknown): void {
  refuse(component, shapeProblems(args, isDeferred));
  // Each client has resources, which are declared before the state can show whether the cluster has that many already.
  const { clients } = (args as { tls?: { clients?: unknown[] } } | undefined)?.tls ?? {};
  if (Array.isArray(clients) && clients.length > 2 * LIMITS.clients)
    refuse(component, amountProblems({ tls: { clients, client: {} } } as EtcdSpec, undefined));
}

/**
 * The spec, which fails if it has grown beyond a limit, so that nothing is derived from it for hundreds of clients.
 * Without a preview, the engine would learn the last spec only after the first half of the update. `adopts`: whether a
 * cluster that the state lacks may be running, which the engine finds out.
 */
export function withinLimits(
  component: string,
  spec: pulumi.Input<EtcdSpec>,
  last: () => Promise<LastSpec>,
  adopts: boolean,
): pulumi.Input<EtcdSpec> {
  const compared = async (known: EtcdSpec): Promise<EtcdSpec> => {
    const found = await last();
    const previous = found.replicas === undefined ? undefined : (found as EtcdSpec);
    if (previous || !adopts) refuse(component, limitProblems(known, previous));
    return known;
  };
  return mapInput(spec, (known) => (limitProblems(known).length > 0 ? compared(known) : known)) as typeof spec;
}
