import { access } from "../../engine/driver";
import type { KubePorts } from "../../engine/ports";
import type { CommonInputs } from "./base";
import type { Session } from "./session";

/** Whether this is a preview by a read-only account. Cached for all resources, to save each check a round trip. */
export async function isReadOnlyPreview(
  ports: Pick<KubePorts, "kube">,
  { dryRun, connection }: Pick<CommonInputs, "dryRun" | "connection">,
  namespace: string,
  { command: { readers } }: Session,
): Promise<boolean> {
  if (!dryRun) return false;
  const key = JSON.stringify([connection, namespace]);
  if (!readers.has(key)) readers.set(key, access.mayOnlyRead(ports, namespace));
  return readers.get(key)!;
}
