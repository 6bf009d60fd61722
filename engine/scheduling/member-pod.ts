import { type EtcdSpec, headlessServiceName, memberName } from "../../config";
import { DATA_VOLUME, WORKLOAD_API_VERSION } from "../../manifests";
import { claimName } from "../data";
import type { LiveWorkload } from "../ports";
import { withPatches } from "./patches";
import type { PodTemplate } from "./pod";

/**
 * What the StatefulSet and PetSet controllers add to a pod template. Both add the same fields, and policies may read any
 * of them.
 */

/** For a workload that does not exist yet. */
const NO_UID = "00000000-0000-0000-0000-000000000000";

/** What the pods of all members have in common. */
export function memberPod(spec: EtcdSpec, template: PodTemplate, workload?: LiveWorkload): PodTemplate {
  const { metadata, spec: fields } = withPatches(template, workload);
  const { name } = spec;
  const { kind } = spec.workload;
  // Omits `blockOwnerDeletion`, for which OpenShift requires a permission that only the controller has.
  const owner = { apiVersion: WORKLOAD_API_VERSION[kind], kind, name, uid: workload?.uid ?? NO_UID, controller: true };
  // Only the controller knows the hash of a template that is yet to be set.
  const labels = { ...metadata?.labels, "controller-revision-hash": workload?.updateRevision || `${name}-0` };
  const { serviceName = headlessServiceName(spec) } = (workload?.object.spec ?? {}) as { serviceName?: string };
  return {
    metadata: { ...metadata, generateName: `${name}-`, labels, ownerReferences: [owner] },
    spec: { ...fields, subdomain: serviceName },
  };
}

/** The pod of one member. */
export function withOrdinal(spec: EtcdSpec, { metadata, spec: fields }: PodTemplate, ordinal: number): PodTemplate {
  const name = memberName(spec, ordinal);
  const identity = { "statefulset.kubernetes.io/pod-name": name, "apps.kubernetes.io/pod-index": String(ordinal) };
  const data = { name: DATA_VOLUME, persistentVolumeClaim: { claimName: claimName(spec, ordinal) } };
  return {
    metadata: { ...metadata, name, labels: { ...metadata?.labels, ...identity } },
    spec: { ...fields, hostname: name, volumes: [data, ...(fields.volumes ?? [])] },
  };
}
