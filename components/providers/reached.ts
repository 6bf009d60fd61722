import { DeadlineError } from "../../rollout";

/** Ports that tell whether their reads were answered. */
export interface Viewing {
  /** The reads that have failed on the way. */
  cutOff?: Error[];
  /** To be called when a check has its result. */
  checked?(): void;
  /** Ports with a new `Memory`, as those of a check. Absent on hosts and in tests. */
  view?(): this;
}

/** The ports as a view that notes its unanswered reads, if they have one. */
export function viewOf<P>(ports: P): P {
  return (ports as { view?(): P } | undefined)?.view?.() ?? ports;
}

/** A member that could not be asked looks like one that is down, and an object like a missing one: nothing found then counts. */
export function demandReached({ cutOff: [error] = [] }: Viewing): void {
  if (!error) return;
  if (error.name === "KubeError") throw error;
  throw new Error(
    `the connection to the Kubernetes API server keeps failing, so the state of the members is not known (${error.message}). Check the network, and that proxies let WebSockets pass`,
  );
}

/**
 * The result or the error of `look`, if all its reads were answered.
 *
 * @param mayRepeat Whether to look once more otherwise. The check of an update may have waited until an outage was over.
 */
export async function whenReached<P, T>(
  open: () => P | Promise<P>,
  look: (ports: P) => Promise<T>,
  mayRepeat: boolean,
): Promise<T> {
  const ports = await open();
  const viewing: Viewing = ports ?? {};
  const found = look(ports);
  const error: unknown = await found.then(
    () => undefined,
    (reason) => reason,
  );
  viewing.checked?.();
  // A deadline names what it has waited for, and a second one would take as long again.
  if (mayRepeat && viewing.cutOff?.length)
    return error instanceof DeadlineError ? found : whenReached(open, look, false);
  demandReached(viewing);
  return found;
}
