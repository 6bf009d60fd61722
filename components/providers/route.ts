import { activeCluster, type ClusterAccess, KubeError } from "../../engine/adapters";
import { fingerprint } from "../../manifests";

/** An explicit provider of `@pulumi/kubernetes`. A preview does not know the ID of one that Pulumi will create or replace. */
export interface ProviderRef {
  urn: string;
  id?: string | undefined;
}

/** What Pulumi compares to decide whether a provider points to a different Kubernetes cluster. Holds no credentials. */
export interface Route {
  provider?: ProviderRef | undefined;
  /** Fingerprints of the provider's settings, and of the cluster's entry in its kubeconfig. Absent without a kubeconfig. */
  settings?: string;
  cluster?: string;
  identifier?: string | undefined;
}

export function routeOf(access: ClusterAccess & { clusterIdentifier?: string }, provider?: ProviderRef): Route {
  const { kubeconfig, context, cluster, clusterIdentifier: identifier } = access;
  if (!kubeconfig) return { provider, identifier };
  try {
    const settings = fingerprint(JSON.stringify([kubeconfig, context, cluster]));
    const entry = Object.entries(activeCluster(access)).sort();
    return { provider, identifier, settings, cluster: fingerprint(JSON.stringify(entry)) };
  } catch (error) {
    // The kubeconfig file of a previous update may be on another machine.
    if (error instanceof KubeError) return { provider, identifier };
    throw error;
  }
}

/**
 * Whether Pulumi may replace every Kubernetes object. It would "create" each existing object, and then delete it as the
 * old one at the end of the next successful update. Without a provider ID to compare, this mirrors `DiffConfig` in
 * `@pulumi/kubernetes`.
 */
export function replacesObjects(before: Route, now: Route): boolean {
  if (before.provider && before.provider.urn === now.provider?.urn) return before.provider.id !== now.provider.id;
  if (before.identifier && now.identifier) return before.identifier !== now.identifier;
  return Boolean(before.cluster && now.cluster) && before.settings !== now.settings && before.cluster !== now.cluster;
}

const DANGER =
  "the Kubernetes provider has a different address, CA or context, so Pulumi would replace every object of this component, and delete the running ones";
const GUIDE = "See docs/pulumi.md (Change the provider)";

export function reroutedText({ provider }: Route): string {
  const setting = provider ? 'give the provider clusterIdentifier: "main"' : "set kubernetes:clusterIdentifier to main";
  return `${DANGER}. If it is the same Kubernetes cluster, revert this change, ${setting} unless it has one, run pulumi up, and then make the change again. If the last address is gone, or this is the revert of a stopped update, run \`pulumi up --skip-preview\` twice instead. ${GUIDE}`;
}

export const STOPPED = `${DANGER}. The update has stopped before that. If the provider's settings are right, run the update again: Pulumi then keeps the objects. ${GUIDE}`;
