export { conformed, kubernetesFindings } from "./fields";
export { RESERVED_POD_FIELDS } from "./reserved-pod-fields";
