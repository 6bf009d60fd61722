export {
  type Action,
  type AnyAction,
  appliesTo,
  type Check,
  type HostsOperation,
  type KubeAction,
  type KubeOperation,
  kubeCheck,
  type Operation,
  type Part,
  type Planned,
  type PlannedPart,
  type Planning,
  type Running,
  type Update,
} from "./action";
export { restartingAll } from "./must-restart";
export { withNewVolumes } from "./new-volumes";
export {
  hasMaterial,
  hasTlsMembers,
  lookAt,
  renderingOf,
  type State,
  type UpdateRequest,
  wantedCluster,
} from "./state";
