import type { KubePorts, Ports } from "../ports";
import type { PlanReport } from "../summary";

/** The ports that a driver supplies. */
export type DriverPorts<P extends Ports = KubePorts> = P & { report: PlanReport };

/** Returns the ports with a fresh read cache, if they support one. */
export function viewOf<P>(ports: P): P {
  return (ports as { view?(): P } | undefined)?.view?.() ?? ports;
}
