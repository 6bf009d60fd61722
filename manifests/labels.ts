import type { EtcdSpec } from "../config";

/** What an object is for. A seed is a temporary Secret that is a placeholder until a certificate is issued. */
export type Component =
  | "member"
  | "namespace"
  | "certificate"
  | "issuer"
  | "seed"
  | "trust-bundle"
  | "bootstrap"
  | "backup"
  | "ledger"
  | "revocations";

type Labels = Record<string, string>;

/** Kubernetes' recommended labels, for every object. */
export function labels(spec: Pick<EtcdSpec, "name">, component: Component): Labels {
  return { ...selectorFor(spec, component), "app.kubernetes.io/managed-by": "pulumi-etcd" };
}

export const COMPONENT = "app.kubernetes.io/component";

/** The labels that all objects of a cluster share. */
export function clusterLabels(spec: Pick<EtcdSpec, "name">): Labels {
  const { [COMPONENT]: _, ...shared } = labels(spec, "member");
  return shared;
}

/** Selects the members' pods. It must never change, because Pulumi would replace the workload. */
export function memberSelector(spec: Pick<EtcdSpec, "name">): Labels {
  return selectorFor(spec, "member");
}

/** Selects the pods that take snapshots. */
export function backupSelector(spec: Pick<EtcdSpec, "name">): Labels {
  return selectorFor(spec, "backup");
}

function selectorFor({ name }: Pick<EtcdSpec, "name">, component: Component): Labels {
  return {
    "app.kubernetes.io/name": "etcd",
    "app.kubernetes.io/instance": name,
    [COMPONENT]: component,
  };
}
