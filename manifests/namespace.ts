import type { EtcdSpec } from "../config";
import { labels } from "./labels";
import { synthesize } from "./synthesize";
import type { KubeObject } from "./types";

/** The cluster's namespace. */
export function renderNamespace(spec: EtcdSpec): KubeObject {
  return synthesize(spec, "namespace", {
    apiVersion: "v1",
    kind: "Namespace",
    metadata: { name: spec.namespace, labels: labels(spec, "namespace") },
  });
}
