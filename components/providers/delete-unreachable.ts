import { CodedError } from "../../config";
import { type ClusterAccess, isAbsent, KubeError, loadKubeConfig } from "../../engine/adapters";
import { ANY_FAILURE, expected, type KubePorts } from "../../engine/ports";
import { configuredAccess } from "./access";
import type { Connection } from "./connection";
import { EngineReport } from "./report";

/** Pulumi's Kubernetes plugin forgets its objects after any failure to connect, also in a command that fails here. */
const KEPT =
  "deleteUnreachable is set, but nothing shows that the API server is gone, so this resource stays in the state. " +
  "Once you can connect, run pulumi up before any other command: it imports the objects that Pulumi's Kubernetes provider has just forgotten. " +
  "If Kubernetes is really gone, run `pulumi state delete --force --target-dependents URN` with the URN of the component, which `pulumi stack --show-urns` prints";

/** Cached by API server address, so that all resources of a command share one wait. */
const absent = new Map<string, Promise<boolean>>();

/**
 * Whether to drop the resource from the state, because `deleteUnreachable` is set and the Kubernetes cluster is gone.
 * Throws if it is set and the cluster is unusable but not known to be gone.
 */
export async function mayDeleteUnreachable(
  outputs: { connection?: Connection | undefined; resourceUrn: string },
  open: () => unknown,
): Promise<boolean> {
  const access = outputs.connection ?? configuredAccess();
  const { deleteUnreachable = process.env.PULUMI_K8S_DELETE_UNREACHABLE } = access;
  if (deleteUnreachable !== "true") return false;
  try {
    await ((await open()) as Partial<KubePorts> | undefined)?.kube?.ping();
    return false;
  } catch (error) {
    const failure = expected(error, ...ANY_FAILURE);
    if (!(failure instanceof KubeError)) throw failure;
    const mayBeGone = failure.status === undefined && failure.reason !== "Kubeconfig";
    if (!mayBeGone || !(await isGone(access)))
      throw new CodedError(failure.failureCode, `${failure.message} ${KEPT}`, { cause: failure });
    new EngineReport(outputs.resourceUrn).plan([
      `the API server ${failure.server} is gone and deleteUnreachable is set, so this resource is only removed from the state`,
    ]);
    return true;
  }
}

async function isGone(access: ClusterAccess): Promise<boolean> {
  const server = loadKubeConfig(access);
  const key = `${server.address} ${server.proxy}`;
  if (!absent.has(key)) absent.set(key, isAbsent(server));
  return absent.get(key)!;
}
