import type * as pulumi from "@pulumi/pulumi";
import { ConfigError, type ConfigProblem, type EtcdSpec, shapeProblems } from "../../config";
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
}

/**
 * The spec, which fails if a running cluster would grow beyond a limit. Without a preview, the engine learns the last
 * spec only after the first half of the update.
 */
export function withinLimits(
  component: string,
  spec: pulumi.Input<EtcdSpec>,
  last: () => Promise<LastSpec>,
): pulumi.Input<EtcdSpec> {
  const compared = async (known: EtcdSpec): Promise<EtcdSpec> => {
    const previous = await last();
    if (previous.replicas !== undefined) refuse(component, limitProblems(known, previous as EtcdSpec));
    return known;
  };
  return mapInput(spec, (known) => (limitProblems(known).length > 0 ? compared(known) : known)) as typeof spec;
}
