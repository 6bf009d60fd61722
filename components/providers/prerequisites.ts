import type { HostsAccess } from "../../config";
import {
  ANY_FAILURE,
  awaitPrerequisites,
  Cluster,
  DeadlineError,
  missingPrerequisites,
  type Ports,
  tolerate,
} from "../../engine";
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
    if (access?.hosts.some(({ gone }) => gone)) return { waits: false };
    const missing = await missingPrerequisites(new Cluster(ports, spec)).catch(tolerate(...ANY_FAILURE));
    return { waits: Boolean(missing?.length) };
  },

  inputsWithoutPlan: () => ({ waits: true }),

  diff: (_olds, { waits }) => waits === true,

  needsApply: ({ waits }) => waits === true,

  async apply(ports, _olds, { spec }) {
    await awaitPrerequisites(new Cluster(ports, spec)).catch((error: unknown) => {
      if (!(error instanceof DeadlineError)) throw error;
      ports.report.plan([error.message]);
    });
    return {};
  },
};
