import type { apps } from "@pulumi/kubernetes/types/input";
import { headlessServiceName, type WorkloadSpec } from "../config";
import { FOR_PULUMI, TEMPLATE_HASH, templateHash, workloadAnnotations } from "./annotations";
import { renderHostSet } from "./hosts";
import { labels, memberSelector } from "./labels";
import { podTemplate } from "./pod";
import { synthesize } from "./synthesize";
import type { KubeObject, MemberSpec, MemberTemplate, WorkloadOptions } from "./types";
import { volumeClaimTemplates } from "./volumes";

export const WORKLOAD_API_VERSION: Record<WorkloadSpec["kind"], string> = {
  StatefulSet: "apps/v1",
  PetSet: "apps.k8s.appscode.com/v1",
};

/** A PetSet has the fields of a StatefulSet, and a policy that spreads its pods. */
type WorkloadFields = apps.v1.StatefulSetSpec & { podPlacementPolicy: { name: string } | undefined };

/**
 * The workload with its members on a stage: a StatefulSet, a PetSet, or the systemd services of hosts. On a stage with
 * TLS the spec must have TLS settings. To remove TLS, render the previous spec first.
 *
 * - `OnDelete`: the controller replaces only the pods that the engine evicts, in the engine's order.
 * - `Parallel`: a member becomes ready only when a quorum runs, so no pod may wait for another one.
 * - Every field that a controller would fill in is set. Otherwise the controller would own the field.
 */
export function renderWorkload(spec: MemberSpec, template: MemberTemplate, options: WorkloadOptions = {}): KubeObject {
  if (spec.hosts) return renderHostSet(spec, template, options);
  const { kind, podPlacementPolicy } = spec.workload;
  return synthesize(spec, "workload", {
    apiVersion: WORKLOAD_API_VERSION[kind],
    kind,
    metadata: {
      name: spec.name,
      namespace: spec.namespace,
      labels: labels(spec, "member"),
      // Without these annotations an intermediate template differs from the final one, so that Pulumi's next apply
      // repairs the workload after an interrupted update.
      annotations: { ...(!options.intermediate && FOR_PULUMI), ...workloadAnnotations(spec, template, options) },
    },
    spec: {
      replicas: spec.replicas,
      serviceName: headlessServiceName(spec),
      selector: { matchLabels: memberSelector(spec) },
      updateStrategy: { type: "OnDelete" },
      podManagementPolicy: "Parallel",
      revisionHistoryLimit: 10,
      podPlacementPolicy: podPlacementPolicy === undefined ? undefined : { name: podPlacementPolicy },
      template: withHash(podTemplate(spec, template)),
      volumeClaimTemplates: volumeClaimTemplates(spec, memberSelector(spec)),
    } satisfies WorkloadFields,
  });
}

/** Adds the template's hash to the pods, so that an interrupted update can continue after the finished members. */
function withHash(pods: ReturnType<typeof podTemplate>) {
  const annotations = { ...pods.metadata.annotations, [TEMPLATE_HASH]: templateHash(pods) };
  return { ...pods, metadata: { ...pods.metadata, annotations } };
}

/** The hash that a workload with this template would have. */
export function renderTemplateHash(spec: MemberSpec, template: MemberTemplate): string {
  return templateHash(podTemplate(spec, template));
}
