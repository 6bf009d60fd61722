export {
  type Entry,
  entryFor,
  isPastReturn,
  type Ledger,
  type Restore,
  type Staged,
  withCalledOff,
  withConfigs,
  withEarlier,
  withEntry,
} from "./ledger";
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
} from "./request";
export { type Case, declineStep, judge, skipWarning, usedWarning } from "./review";
export { changeLedger, readLedger } from "./store";
