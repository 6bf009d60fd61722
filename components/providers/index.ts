import { hostPrerequisites, hosts as hostRollout } from "./hosts";
import { kubernetesProviders } from "./kubernetes";
import { guardingMachines } from "./machines/guard";
import { guardPorts } from "./machines/guard-ports";
import { portsFor } from "./ports";

export type { ExistingObject, ExistingObjects, RecordedObjects } from "../../engine/driver";
export type { RecordedState } from "./base";
export type { Connection } from "./connection";
export { hostPrerequisites };
export const hosts = guardingMachines(hostRollout, guardPorts);
export const {
  authentication,
  certificateSecret,
  clientFiles,
  copiedSecret,
  identity,
  issuedCa,
  issuerSecret,
  issuerUse,
  leafSecret,
  membership,
  migration,
  ownership,
  prerequisites,
  rollout,
  trustBundle,
} = kubernetesProviders(portsFor);
export type { FormerRoute } from "./issuer-secret";
export type { ProviderRef } from "./route";
