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
  type HandedClients,
  hasMaterial,
  hasTlsMembers,
  lookAt,
  renderingOf,
  revocationsFor,
  type State,
  type UpdateRequest,
  wantedCluster,
} from "./state";
