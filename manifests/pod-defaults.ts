import type { KubeObject, MemberSpec, PodDefaults } from "./types";

/** By default, kube-proxy writes its rules at most once a second. */
const SHUTDOWN_DELAY_SECONDS = 2;

/** The first minor release of Kubernetes whose hooks can sleep. etcd's image has no program that could. */
export const SLEEPS_SINCE = 30;

/** The defaults for a minor release of Kubernetes. */
export function podDefaultsFor(release: number): PodDefaults {
  return release >= SLEEPS_SINCE ? { shutdownDelaySeconds: SHUTDOWN_DELAY_SECONDS } : {};
}

/** The defaults that reproduce the template of a workload. */
export function podDefaultsIn(workload: KubeObject): PodDefaults {
  const { template } = workload.spec as { template: { spec: { containers?: { lifecycle?: Lifecycle }[] } } };
  return template.spec.containers?.[0]?.lifecycle?.preStop?.sleep ? podDefaultsFor(SLEEPS_SINCE) : {};
}

export interface Lifecycle {
  preStop?: { sleep?: { seconds: number } };
}

/**
 * A member that stops tells its clients to reconnect. If the Service still leads to it then, they are refused, and gRPC
 * waits a second before it dials again.
 */
export function lifecycle({ pod }: MemberSpec, defaults: PodDefaults = {}): Lifecycle | undefined {
  const seconds = pod?.shutdownDelaySeconds ?? defaults.shutdownDelaySeconds;
  return seconds ? { preStop: { sleep: { seconds } } } : undefined;
}
