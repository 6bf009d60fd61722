export { Defragmentation } from "./defragmentation";
export { type MaintenancePlan, planMaintenance } from "./plan";
export { readStorage, storageNotes } from "./storage";
