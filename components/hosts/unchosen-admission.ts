import { type ConfigProblem, type ParsedHosts, SUPPLIED_CA, strangerProblems } from "../../config";
import type { EtcdHostsKeys } from "../arguments/hosts-args";
import { deferredValues } from "../arguments/inputs";

/**
 * The choices that a supplied CA asks for, as far as the plain arguments show. Identity refuses them for a new stack,
 * because user data starts the members before HostRollout is checked. An error in the program would also stop a destroy
 * that runs it.
 */
export function unchosenAdmission(
  { tls, version, settings, extraArgs, adopt }: EtcdHostsKeys,
  { spec, own }: ParsedHosts,
): ConfigProblem[] | undefined {
  const isKnown = deferredValues({ tls, version, settings, extraArgs }).length === 0;
  // An adoption has the choice in its block.
  if (!isKnown || own?.ca || adopt) return undefined;
  const problems = strangerProblems(spec, SUPPLIED_CA);
  return problems.length > 0 ? problems : undefined;
}
