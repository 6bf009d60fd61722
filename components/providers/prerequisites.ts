import type { HostsAccess } from "../../config";
import { prerequisites as engine } from "../../engine/driver";
import type { Ports } from "../../engine/ports";
import type { AwaitingInputs, Methods } from "./base";
import type { EngineReport } from "./report";

export interface PrerequisitesInputs extends AwaitingInputs {
  /** Only on hosts. */
  access?: HostsAccess;
  /** Set by `check`: whether anything is missing, or may be. */
  waits?: boolean;
}

/**
 * Waits for the hosts, issuers, Secrets and CRDs that the program creates. Pulumi registers no other resource during a
 * `check`, so a wait there could keep these from being created.
 *
 * The checks that follow report what is still missing. Unlike a failure here, theirs ends the update before Pulumi
 * deletes anything, even with `--continue-on-error`.
 */
export const prerequisites: Methods<PrerequisitesInputs, Ports & { report: Pick<EngineReport, "plan"> }> = {
  id: ({ spec }) => `${spec.namespace}/${spec.name}`,

  async check(ports, _olds, { spec, access }) {
    // While a host is marked `gone`, no host is contacted.
    return { waits: !access?.hosts.some(({ gone }) => gone) && (await engine.isAnyMissing(ports, spec)) };
  },

  inputsWithoutPlan: () => ({ waits: true }),

  diff: (_olds, { waits }) => waits === true,

  needsApply: ({ waits }) => waits === true,

  async apply(ports, _olds, { spec }) {
    await engine.wait(ports, spec);
    return {};
  },
};
