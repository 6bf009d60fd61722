import { list, section, text } from "../fields";
import { OBJECT_NAME } from "./certificate";
import { annotations, labels, nodeLabels } from "./metadata";
import { kubernetesObject, quantities } from "./pod";

/** The pods that take snapshots, and that test and write restored data. */
export const jobs = section({
  resources: section({
    requests: quantities().describe(
      "Resource requests for each container. Default: cpu 50m and memory 64Mi, or the limit if that is lower.",
    ),
    limits: quantities().describe("Resource limits for each container. Default: no limit."),
  })
    .optional()
    .describe(
      "CPU and memory for the pods, as in a container's `resources`. A restore tests the snapshot by running etcd on it, so allow as much memory as a member needs.",
    ),
  labels: labels().optional().describe("Additional labels for the pods."),
  annotations: annotations().optional().describe("Additional annotations for the pods."),
  nodeSelector: nodeLabels()
    .optional()
    .describe(
      "Node selector for the pods that take snapshots. Restores run where the members do. Default: `pod.nodeSelector`.",
    ),
  affinity: kubernetesObject("Affinity")
    .optional()
    .describe("Affinity of the pods that take snapshots. Default: none."),
  tolerations: list(kubernetesObject("Toleration"))
    .optional()
    .describe("Tolerations for the pods, in addition to `pod.tolerations`."),
  priorityClassName: text(OBJECT_NAME).optional().describe("Name of the PriorityClass."),
});
