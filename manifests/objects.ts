import type { EtcdSpec } from "../config";
import { OWNER } from "./annotations";
import { renderBackup, renderBackupClaim } from "./backup";
import { renderCertificates } from "./certificate";
import { renderDisruptionBudget } from "./disruption-budget";
import { labels } from "./labels";
import { renderNamespace } from "./namespace";
import { renderNetworkPolicy } from "./network-policy";
import { renderMonitoring } from "./rules";
import { renderMemberServices, renderPeerServices, renderServices } from "./services";
import type { KubeObject } from "./types";
import { WORKLOAD_API_VERSION } from "./workload";

/** The objects that Pulumi creates before the members, apart from those for TLS. */
export function supportingObjectsOf(spec: EtcdSpec): KubeObject[] {
  return [
    ...renderServices(spec),
    ...renderMemberServices(spec),
    ...renderPeerServices(spec),
    renderDisruptionBudget(spec),
    ...renderNetworkPolicy(spec),
  ];
}

/** All objects that Pulumi creates for a cluster, except the cluster's own issuer. The workload has only its metadata. */
export function objectsOf(spec: EtcdSpec): KubeObject[] {
  const { name, namespace, workload } = spec;
  const metadata = { name, namespace, labels: labels(spec, "member"), annotations: { [OWNER]: "" } };
  return [
    ...(spec.createNamespace ? [renderNamespace(spec)] : []),
    ...supportingObjectsOf(spec),
    ...renderBackupClaim(spec),
    ...renderCertificates(spec),
    { apiVersion: WORKLOAD_API_VERSION[workload.kind], kind: workload.kind, metadata },
    ...renderMonitoring(spec),
    ...renderBackup(spec),
  ];
}
