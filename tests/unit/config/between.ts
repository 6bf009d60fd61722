import { ConfigError, type ConfigProblem, classify, type EtcdSpec, type Operation, parseSpec } from "../../../config";

/** A stack config. */
export type Raw = Record<string, unknown>;

export const spec = (raw: Raw): EtcdSpec => parseSpec(raw).spec;

/** The operation that leads from one config to the next. */
export const between = (old: Raw, next: Raw): Operation => classify(spec(old), spec(next));

/** The problems of a change; none if it is accepted. */
export function refusals(old: Raw, next: Raw): ConfigProblem[] {
  try {
    between(old, next);
  } catch (error) {
    if (error instanceof ConfigError) return error.problems;
    throw error;
  }
  return [];
}

export const issuerRef = { name: "ca-a" };

/** A config with settings of the server certificate. */
export const certificate = (fields: object) => ({
  tls: { issuerRef, certificates: [{ alias: "server", ...fields }] },
});
