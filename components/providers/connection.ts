import type { ClusterAccess } from "../../engine/adapters";
import { Refusal } from "../../engine/driver";
import type { KubePorts } from "../../engine/ports";

/** Settings of a provider of `@pulumi/kubernetes`. */
export interface ProviderSettings extends ClusterAccess {
  clusterIdentifier?: string;
  /** `true` or `false`. */
  deleteUnreachable?: string;
}

/** The Kubernetes cluster of an explicit provider of `@pulumi/kubernetes`. A Pulumi secret. */
export interface Connection extends ProviderSettings {
  /** The uid of the `kube-system` namespace as the provider sees it. It identifies the cluster. */
  kubeSystem: string;
  /** Whether a setting may be missing here, because a preview cannot tell unknown settings from absent ones. */
  guessed?: boolean;
}

/**
 * A preview with incomplete provider settings found no kubeconfig, or reached the wrong cluster. The update will have
 * all settings.
 */
export class WrongGuess extends Error {}

/** Throws `Refusal` if the explicit provider and the engine connect to different clusters. */
export async function assertSameCluster(
  { kube }: Pick<KubePorts, "kube">,
  { kubeSystem, guessed }: Connection,
): Promise<void> {
  const found = await kube.get("v1", "Namespace", undefined, "kube-system");
  if (found?.metadata.uid === kubeSystem) return;
  if (guessed) throw new WrongGuess();
  throw new Refusal([
    {
      code: "ETCD_WRONG_CONTEXT",
      path: "provider",
      rule: "this @pulumi/kubernetes provider connects to a different Kubernetes cluster than its kubeconfig and context specify (the kube-system namespace has a different UID)",
      fix: "Give the provider a context, and the kubeconfig as text or as a path that is valid wherever the program runs",
    },
  ]);
}

/** Whether the connection changed. The outputs must keep it current, because a refresh or deletion gets nothing else. */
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
