import type { EtcdSpec } from "../config";
import { OWNER } from "./annotations";
import { labels } from "./labels";
import * as render from "./render";
import type { KubeObject } from "./types";
import { WORKLOAD_API_VERSION } from "./workload";

/** The objects that Pulumi creates before the members, apart from those for TLS. */
export function supportingObjectsOf(spec: EtcdSpec): KubeObject[] {
  return [
    ...render.renderServices(spec),
    ...render.renderMemberServices(spec),
    ...render.renderPeerServices(spec),
    render.renderDisruptionBudget(spec),
    ...render.renderNetworkPolicy(spec),
  ];
}

/** All objects that Pulumi creates for a cluster, except the cluster's own issuer. The workload has only its metadata. */
export function objectsOf(spec: EtcdSpec): KubeObject[] {
  const { name, namespace, workload } = spec;
  const metadata = { name, namespace, labels: labels(spec, "member"), annotations: { [OWNER]: "" } };
  return [
    ...(spec.createNamespace ? [render.renderNamespace(spec)] : []),
    ...supportingObjectsOf(spec),
    ...render.renderBackupClaim(spec),
    ...render.renderCertificates(spec),
    { apiVersion: WORKLOAD_API_VERSION[workload.kind], kind: workload.kind, metadata },
    ...render.renderMonitoring(spec),
    ...render.renderBackup(spec),
  ];
}
