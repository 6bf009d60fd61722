export {
  type Action,
  type AnyAction,
  appliesTo,
  type HostsOperation,
  type KubeAction,
  type KubeOperation,
  type Operation,
  type Part,
  type Planned,
  type PlannedPart,
  type Planning,
  type Running,
  type Update,
} from "./action";
export { restartingAll, withNewVolumes } from "./predictions";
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
