export { conformed, kubernetesFindings } from "./fields";
export { reservedPodFields } from "./reserved-pod-fields";
