import { skipReason } from "../cluster/environment";
import { withinOwnTime } from "../load/turn";

/**
 * `describe` for cases that need a Kubernetes cluster. Without one, or if the cluster lacks something that these cases
 * need, they are reported as skipped, with the reason.
 */
export function describeOnCluster(name: string, body: () => void, lack?: () => string | undefined): void {
  const reason = skipReason() ?? lack?.();
  if (reason === undefined) describe(name, body);
  else describe.skip(`${name} [skipped: ${reason}]`, body);
}

/** Ends a step that hangs. Most steps run Pulumi, which yields the CPU to everything else. */
const STEP_MS = 300_000;

/** Ends a step whose turn never comes. */
const TURNS_MS = 3_600_000;

/** Has the parameters of `test`. */
export type Step = (name: string, body: () => Promise<void> | void, timeoutMs?: number) => void;

/**
 * Returns a `test` for cases that build on each other. After one has failed, the next ones fail immediately and name
 * it, instead of running into their own time limits.
 */
export function steps(): Step {
  let failed: string | undefined;
  return (name, body, timeoutMs = STEP_MS) => {
    test(
      name,
      async () => {
        if (failed) throw notTried(`"${failed}" failed`);
        try {
          await withinOwnTime(timeoutMs, body);
        } catch (error) {
          failed = expect.getState().currentTestName ?? name;
          throw error;
        }
      },
      timeoutMs + TURNS_MS,
    );
  };
}

/** An error without a stack trace: only the failure that it names matters. */
export function notTried(reason: string): Error {
  const error = new Error(`not tried, because ${reason}`);
  error.stack = error.message;
  return error;
}

/** Whether to run the cases that `.ci/run` leaves out, because it has another of their kind. */
export const isRelease = Boolean(process.env.PULUMI_ETCD_E2E_FULL);
