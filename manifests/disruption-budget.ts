import type { policy } from "@pulumi/kubernetes/types/input";
import type { EtcdSpec } from "../config";
import { labels, memberSelector } from "./labels";
import { synthesize } from "./synthesize";
import type { KubeObject } from "./types";

/**
 * Allows one eviction at a time, by a node drain or by the engine.
 *
 * An unhealthy pod may always be evicted. Otherwise the engine could not replace the pod of a member that cannot start.
 */
export function renderDisruptionBudget(spec: EtcdSpec): KubeObject {
  return synthesize(spec, "budget", {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: { name: spec.name, namespace: spec.namespace, labels: labels(spec, "member") },
    spec: {
      maxUnavailable: 1,
      unhealthyPodEvictionPolicy: "AlwaysAllow",
      selector: { matchLabels: memberSelector(spec) },
    } satisfies policy.v1.PodDisruptionBudgetSpec,
  });
}
