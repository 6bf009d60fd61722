import * as z from "zod";
import { type Check, check, flag, list, mapOf, scalar, section, text, wholeNumber } from "../fields";
import { fromJson } from "../from-json";
import { OBJECT_NAME } from "./certificate";
import { KUBERNETES_TYPE } from "./constants";
import { annotations, labels, nodeLabels } from "./metadata";
import { QUANTITY } from "./quantity";

/** A Kubernetes API object. It is passed through unchanged, and the API server validates it. */
export const kubernetesObject = (type: string) =>
  z.preprocess(fromJson, z.record(z.string(), z.unknown())).meta({ [KUBERNETES_TYPE]: type });

/** Additions to the members' pods, named as in the Kubernetes API. */
export const pod = section({
  labels: labels().optional().describe("Additional labels for the pods."),
  annotations: annotations().optional().describe("Additional annotations for the pods."),
  nodeSelector: nodeLabels().optional().describe("Node selector for the members."),
  affinity: kubernetesObject("Affinity")
    .optional()
    .describe(
      "Affinity of the pods. Default: a separate node for each member if possible. `podAntiAffinity` replaces that default.",
    ),
  topologySpreadConstraints: list(kubernetesObject("TopologySpreadConstraint"))
    .optional()
    .describe(
      "How members are spread over zones or nodes. A constraint without a `labelSelector` selects the members of this cluster. Default: members prefer separate zones. Set `[]` to turn that off.",
    ),
  tolerations: list(kubernetesObject("Toleration")).optional().describe("Tolerations for the members."),
  priorityClassName: text(OBJECT_NAME).optional().describe("Name of the PriorityClass."),
  imagePullSecrets: list(section({ name: text(OBJECT_NAME).describe("Name of a Secret in the cluster's namespace.") }))
    .optional()
    .describe("Secrets for pulling the images."),
  serviceAccountName: text(OBJECT_NAME).optional().describe("Name of the ServiceAccount. Default: `default`."),
  automountServiceAccountToken: flag()
    .optional()
    .describe("Whether the containers get the ServiceAccount's token. Default: false, because etcd does not need it."),
  securityContext: kubernetesObject("PodSecurityContext")
    .optional()
    .describe(
      "Security context of the pods. Its fields override the defaults, which meet the `restricted` Pod Security Standard. `null` removes a field, for platforms that assign the user and group themselves.",
    ),
  liveness: z
    .enum(["read", "process", "leader"])
    .optional()
    .describe(
      "What the liveness probe checks: that the member can `read` its database, only that its `process` responds, or that it has a `leader`. `leader` lets clients of a partitioned member fail over, but also restarts the surviving members after quorum loss. A member cannot read during defragmentation, so with `read` or `leader` Kubernetes kills it if that takes over 2 minutes. Default: `process`.",
    ),
  shutdownDelaySeconds: wholeNumber({
    test: (seconds) => seconds >= 0 && seconds <= 30,
    rule: "must be between 0 and 30",
    fix: "Write a number of seconds, such as 2",
  })
    .optional()
    .describe(
      "Seconds (at most 30) that a member keeps serving after its pod starts terminating, so that Services stop routing to it first. Increase it behind a load balancer. Requires Kubernetes 1.30 or later, where the default is 2. Members running without a delay get that default at their next rolling restart.",
    ),
  initContainers: list(kubernetesObject("Container")).optional().describe("Containers that run before etcd starts."),
  sidecars: list(kubernetesObject("Container"))
    .optional()
    .describe(
      "Containers that run alongside etcd. A member is ready only when its sidecars are, and updates wait for that.",
    ),
  volumes: list(kubernetesObject("Volume")).optional().describe("Volumes for `initContainers` and `sidecars`."),
  spec: kubernetesObject("PodSpec")
    .optional()
    .describe(
      "Other pod spec fields, such as `dnsConfig`, `hostAliases` or `runtimeClassName`. Job pods get them too, except for member-specific fields. Fields that have a dedicated key, or that would break the members, are rejected.",
    ),
});

const RESOURCE: Check<string> = {
  test: (v) => /^([a-z0-9.-]+\/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$/.test(v),
  rule: "must be a resource name",
  fix: "Write `cpu`, `memory` or `ephemeral-storage`",
};

/** Quantities by resource, such as `{ cpu: "1" }`. */
export const quantities = () => mapOf(check(z.string(), RESOURCE), scalar(QUANTITY)).optional();
