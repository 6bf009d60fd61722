import { type Cluster, isOnHosts, isOnKubernetes } from "../../cluster";
import type { HostsPorts, KubePorts, Ports } from "../../ports";
import type { Moment, Moments } from "./moments";

/** One line of the table of checks. */
export interface Row {
  check: unknown;
  moments: readonly Moment[];
  appliesTo(cluster: Cluster): boolean;
}

/** The intersection of a union: a check must fit each of its moments. */
type Every<T> = (T extends unknown ? (each: T) => void : never) extends (all: infer All) => void ? All : never;

function rowFor<P extends Ports>(
  appliesTo: Row["appliesTo"],
): <M extends Moment>(check: NoInfer<Every<Moments<P>[M]>>, ...moments: M[]) => Row {
  return (check, ...moments) => ({ check, moments, appliesTo });
}

export const everywhere = rowFor<Ports>(() => true);
export const onKubernetes = rowFor<KubePorts>(isOnKubernetes);
export const onHosts = rowFor<HostsPorts>(isOnHosts);
