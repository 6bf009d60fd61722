import { sorted } from "./sorted";
import type { MemberSpec, PodDefaults } from "./types";

/** By default, kube-proxy writes its rules at most once a second. */
const SHUTDOWN_DELAY_SECONDS = 2;

/** The first Kubernetes minor version with the sleep hook action. etcd's image has no sleep command. */
export const SLEEPS_SINCE = 30;

/** The defaults for a Kubernetes minor version. */
export function podDefaultsFor(release: number): PodDefaults {
  return { awaitsAddress: true, ...(release >= SLEEPS_SINCE && { shutdownDelaySeconds: SHUTDOWN_DELAY_SECONDS }) };
}

/** The defaults in GitOps YAML, where the Kubernetes version is unknown. Members on hosts have no pods. */
export function offlinePodDefaults({ hosts }: Pick<MemberSpec, "hosts">): PodDefaults | undefined {
  return hosts ? undefined : podDefaultsFor(SLEEPS_SINCE);
}

/** Pod template: the defaults with which it was rendered, as JSON. */
export const POD_DEFAULTS = "pulumi-etcd/pod-defaults";

/** Without it, kubectl prints a notice about the init container on every `logs` and `exec`. */
export const DEFAULT_CONTAINER = "kubectl.kubernetes.io/default-container";

export function defaultsAnnotations(defaults: PodDefaults | undefined): Record<string, string> {
  return defaults ? { [DEFAULT_CONTAINER]: "etcd", [POD_DEFAULTS]: JSON.stringify(sorted(defaults)) } : {};
}

/** The defaults of a pod or template. */
export function podDefaultsIn(annotations: Record<string, string>): PodDefaults | undefined {
  const text = annotations[POD_DEFAULTS];
  return text === undefined ? undefined : (JSON.parse(text) as PodDefaults);
}

export interface Lifecycle {
  preStop?: { sleep?: { seconds: number } };
}

/**
 * A stopping member tells its clients to reconnect. If the Service still routes to it, they are refused, and gRPC
 * waits a second before it dials again.
 */
export function lifecycle({ pod }: MemberSpec, defaults: PodDefaults = {}): Lifecycle | undefined {
  const seconds = pod?.shutdownDelaySeconds ?? defaults.shutdownDelaySeconds;
  return seconds ? { preStop: { sleep: { seconds } } } : undefined;
}
