export type {
  Action,
  AnyAction,
  ChangingObjects,
  Operation,
  Part,
  Planned,
  PlannedPart,
  Planning,
  Running,
  Script,
  Update,
} from "./action";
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
