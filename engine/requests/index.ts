export {
  entryFor,
  isPastReturn,
  isSamePlace,
  type Ledger,
  owedBy,
  type Place,
  type Restore,
  type Staged,
  stampOf,
  wayBackOf,
  withCalledOff,
  withConfigs,
  withEarlier,
  withEntry,
  withUnsettled,
} from "./ledger";
export { comparePositions, type Position, positionOf } from "./position";
export {
  anew,
  DESTRUCTIVE,
  dataRequest,
  EVERY_REQUEST,
  type Request,
  type RequestKind,
  requestOf,
  requestProblem,
  requestText,
  unused,
  withDestructive,
} from "./request";
export { type Case, declineStep, type RequestProblem, skipWarning } from "./review";
export {
  type Asking,
  dueSource,
  NO_REQUESTS,
  type RequestRule,
  type Review,
  recordReview,
  reviewRequests,
} from "./reviewing";
export { changeLedger, readLedger, rememberRequests } from "./store";
