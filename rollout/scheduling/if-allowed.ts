import { early, type KubeCluster } from "../cluster";
import { may } from "../data";
import type { Right } from "../ports";

/** Undefined if the user lacks one of these optional rights. It asks for both at once, since a restart waits for the answer. */
export async function ifAllowed<T>(
  cluster: KubeCluster,
  rights: Right[],
  read: () => Promise<T>,
): Promise<T | undefined> {
  const reading = early(read());
  return (await may(cluster, ...rights)) ? reading : undefined;
}
