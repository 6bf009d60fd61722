import { expected, type KubePorts } from "../../rollout";
import { KubeError } from "../../rollout/adapters";
import { configuredAccess } from "./access";
import type { Connection } from "./connection";
import { EngineReport } from "./report";

/** Pulumi passes only stored outputs to a refresh or deletion, so these must have the present connection. */
export function isReconnected({ connection: before }: Connected, { connection: now }: Connected): boolean {
  // A preview may not know it.
  if (typeof now === "string") return true;
  return (["kubeconfig", "context", "cluster", "deleteUnreachable"] as const).some(
    (key) => before?.[key] !== now?.[key],
  );
}

interface Connected {
  connection?: Connection | undefined;
}

/** The connections that the program has in this command. Those of two namespaces may have different rights. */
const present = new Map<string, Connection>();

type Placed = Connected & { namespace?: string; spec?: { namespace: string }; place?: { namespace: string } };

function keysOf({ connection, namespace, spec, place }: Placed): string[] {
  const kubernetes = connection?.kubeSystem;
  return kubernetes ? [`${kubernetes} ${namespace ?? (spec ?? place)?.namespace}`, kubernetes] : [];
}

export function noteConnection(news: Placed): void {
  for (const key of keysOf(news)) present.set(key, news.connection!);
}

/** A resource that this update removes gets no update first. It uses the connection of its neighbours. */
export function withPresentConnection<I extends Placed>(outputs: I): I {
  const [connection] = keysOf(outputs).flatMap((key) => present.get(key) ?? []);
  return connection ? { ...outputs, connection } : outputs;
}

/** Whether Kubernetes is gone, and the provider's `deleteUnreachable` says to forget its resources then. */
export async function isGivenUp(outputs: Connected & { resourceUrn: string }, open: () => unknown): Promise<boolean> {
  const { deleteUnreachable = process.env.PULUMI_K8S_DELETE_UNREACHABLE } = outputs.connection ?? configuredAccess();
  if (deleteUnreachable !== "true") return false;
  try {
    await ((await open()) as Partial<KubePorts> | undefined)?.kube?.ping();
    return false;
  } catch (error) {
    expected(error, "unreached");
    // A server that refuses the credentials is still there.
    if (error instanceof KubeError && error.reason === "Unauthorized") throw error;
    new EngineReport(outputs.resourceUrn).plan([
      "Kubernetes does not answer and deleteUnreachable is set, so this resource is only removed from the state",
    ]);
    return true;
  }
}
