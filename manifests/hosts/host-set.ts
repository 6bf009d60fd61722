import { memberName } from "../../config";
import { TEMPLATE_HASH, templateAnnotations, templateHash, workloadAnnotations } from "../annotations";
import type { KubeObject, MemberSpec, MemberTemplate, WorkloadOptions } from "../types";
import { renderUnit } from "./unit";

/** The workload of members on hosts, the counterpart of a StatefulSet. */
export interface HostSet extends KubeObject {
  kind: "HostSet";
  spec: {
    replicas: number;
    template: {
      metadata: { annotations: Record<string, string> };
      /** The unit files, by member name. */
      units: Record<string, string>;
    };
  };
}

/**
 * Renders a unit file for each member. Each has the hash of all unit files, so that a change restarts all
 * members.
 */
export function renderHostSet(spec: MemberSpec, template: MemberTemplate, options: WorkloadOptions): HostSet {
  const withoutHash = templateAnnotations(spec, template);
  const hash = templateHash(unitsOf(spec, template, withoutHash));
  const annotations = { ...withoutHash, [TEMPLATE_HASH]: hash };
  return {
    apiVersion: "pulumi-etcd/v1",
    kind: "HostSet",
    metadata: { name: spec.name, namespace: spec.namespace, annotations: workloadAnnotations(spec, template, options) },
    spec: {
      replicas: spec.replicas,
      template: { metadata: { annotations }, units: unitsOf(spec, template, annotations) },
    },
  };
}

function unitsOf(spec: MemberSpec, { stage, trustRevision }: MemberTemplate, annotations: Record<string, string>) {
  const options = { stage, annotations, trustRevision };
  const ordinals = Array.from({ length: spec.replicas }, (_, ordinal) => ordinal);
  return Object.fromEntries(ordinals.map((i) => [memberName(spec, i), renderUnit(spec, i, options)]));
}
