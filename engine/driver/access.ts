import { CodedError, type EtcdSpec, headlessServiceName } from "../../config";
import { renderServices } from "../../manifests";
import { assertCorrectContext, deletedObjects, type RecordedObjects } from "../checks";
import { Cluster, runningUpdate } from "../cluster";
import type { PlanStep } from "../plan";
import { type KubePort, type KubePorts, type Named, type Ports, tolerate } from "../ports";
import { type Labelling, labellingPort, readAhead, unprunedPort } from "../update";

/* How a driver reaches a cluster. */

export { mayOnlyRead } from "../checks";
export { type Labelling, labellingPort, readOnlyPorts } from "../update";

/** Where a preview prints. */
export interface PlanReport {
  /** `steps`: the steps that the lines describe. */
  plan(lines: string[], steps?: PlanStep[]): void;
  warn(line: string): void;
}

/** The ports that a driver supplies. */
export type DriverPorts<P extends Ports = KubePorts> = P & { report: PlanReport };

/** Returns the ports with a fresh read cache, if they support one. */
export function viewOf<P>(ports: P): P {
  return (ports as { view?(): P } | undefined)?.view?.() ?? ports;
}

/** The port of a driver that applies the objects itself, beside controllers that might prune them. */
export function writingPort(kube: KubePort, labelling: Labelling, recorded: RecordedObjects | undefined): KubePort {
  return labellingPort(unprunedPort(kube), labelling, recorded);
}

/** Fills the read cache of the ports. */
export function prefetch(ports: KubePorts, spec: EtcdSpec): Promise<void> {
  return readAhead(new Cluster(ports, spec));
}

/** Call this before the checks, which may refuse a cluster that is in the middle of an update. Returns whether it warned. */
export async function warnOfOtherUpdate(ports: Ports, cluster: Named): Promise<boolean> {
  const holder = await runningUpdate(ports, cluster);
  if (holder === undefined) return false;
  ports.report.warn?.(
    `another update is running (${holder}). This preview starts from the cluster as it is now, so its steps may finish or undo that update, and its errors may be temporary. Preview again when it has ended`,
  );
  return true;
}

/** Throws unless this context has the cluster of the last update, and restarted members could find each other. */
export async function assertReachable(ports: KubePorts, spec: EtcdSpec, isPreview: boolean | undefined): Promise<void> {
  // A preview cannot tell whether the driver is about to recreate the Service.
  const needed = isPreview
    ? []
    : renderServices(spec).filter(({ metadata }) => metadata.name === headlessServiceName(spec));
  const [, missing] = await Promise.all([
    assertCorrectContext(new Cluster(ports, spec)),
    deletedObjects(ports, needed).catch(tolerate("forbidden")),
  ]);
  if (missing?.length) throw new CodedError("ETCD_CHANGED_EXTERNALLY", missing.join("\n"));
}
