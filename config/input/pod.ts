import * as z from "zod";
import { type Check, check, flag, fromJson, list, mapOf, scalar, section, text, wholeNumber } from "../fields";
import { OBJECT_NAME } from "./certificate";
import { KUBERNETES_TYPE } from "./constants";
import { annotations, labels, nodeLabels } from "./metadata";
import { QUANTITY } from "./quantity";

/** An object of the Kubernetes API. It is passed on as it is, and the API server validates it. */
export const kubernetesObject = (type: string) =>
  z.preprocess(fromJson, z.record(z.string(), z.unknown())).meta({ [KUBERNETES_TYPE]: type });

/** Additions to the members' pods, by the names that they have in the Kubernetes API. */
export const pod = section({
  labels: labels().optional().describe("Additional labels of the pods."),
  annotations: annotations().optional().describe("Additional annotations of the pods."),
  nodeSelector: nodeLabels().optional().describe("Labels of the nodes on which members may run."),
  affinity: kubernetesObject("Affinity")
    .optional()
    .describe(
      "Affinity of the pods. Default: a separate node for each member if possible. `podAntiAffinity` replaces that default.",
    ),
  topologySpreadConstraints: list(kubernetesObject("TopologySpreadConstraint"))
    .optional()
    .describe(
      "How members are spread over zones or nodes. A constraint without a `labelSelector` selects the members of this cluster. There are no constraints by default, but with `defaults: 2` members prefer separate zones. Set `[]` to turn that off.",
    ),
  tolerations: list(kubernetesObject("Toleration")).optional().describe("Taints of nodes that members tolerate."),
  priorityClassName: text(OBJECT_NAME).optional().describe("Name of the PriorityClass."),
  imagePullSecrets: list(section({ name: text(OBJECT_NAME).describe("Name of a Secret in the cluster's namespace.") }))
    .optional()
    .describe("Secrets with which the kubelet pulls the images."),
  serviceAccountName: text(OBJECT_NAME).optional().describe("Name of the ServiceAccount. Default: `default`."),
  automountServiceAccountToken: flag()
    .optional()
    .describe("Whether the containers get the ServiceAccount's token. Default: false, because etcd does not need it."),
  securityContext: kubernetesObject("PodSecurityContext")
    .optional()
    .describe(
      "Security context of the pods. Its fields replace those of the default, which fits the Pod Security Standard `restricted`. `null` removes a field, for platforms that assign user and group themselves.",
    ),
  liveness: z
    .enum(["read", "process", "leader"])
    .optional()
    .describe(
      "What the liveness probe checks: that the member can `read` its database, only that its `process` answers, or that it has a `leader`. The last frees the clients of a member that is cut off, but also restarts the survivors of a lost quorum. A member cannot read while it is defragmented, so with `read` or `leader` Kubernetes kills it after 2 minutes of that. The default is `process` with `defaults: 2`, and for a new cluster that Pulumi creates. Otherwise a running cluster keeps its probe, and YAML for GitOps gets `read`.",
    ),
  shutdownDelaySeconds: wholeNumber({
    test: (seconds) => seconds >= 0 && seconds <= 30,
    rule: "must be between 0 and 30",
    fix: "Write a number of seconds, such as 2",
  })
    .optional()
    .describe(
      "For how many seconds, at most 30, a member keeps serving after its pod has begun to terminate, so that Services stop sending clients to it first. Raise it behind a load balancer. It needs Kubernetes 1.30 or later, where the default is 2. Members that run without a delay get that default with their next rolling restart. YAML for GitOps has it only with `defaults: 2`.",
    ),
  initContainers: list(kubernetesObject("Container")).optional().describe("Containers that run before etcd starts."),
  sidecars: list(kubernetesObject("Container"))
    .optional()
    .describe(
      "Containers that run next to etcd. A member is only ready if they are ready, too, and an update waits for that.",
    ),
  volumes: list(kubernetesObject("Volume")).optional().describe("Volumes for `initContainers` and `sidecars`."),
  spec: kubernetesObject("PodSpec")
    .optional()
    .describe(
      "Any further fields of the pod spec, such as `dnsConfig`, `hostAliases` or `runtimeClassName`. The pods of Jobs get them too, apart from those that only suit a member. Fields that have a key of their own, or that would break the members, are refused.",
    ),
});

const RESOURCE: Check<string> = {
  test: (v) => /^([a-z0-9.-]+\/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$/.test(v),
  rule: "must be the name of a resource",
  fix: "Write `cpu`, `memory` or `ephemeral-storage`",
};

/** Quantities by resource, such as `{ cpu: "1" }`. */
export const quantities = () => mapOf(check(z.string(), RESOURCE), scalar(QUANTITY)).optional();
