import { kubernetesProviders } from "./kubernetes";
import { portsFor } from "./ports";

export type { ExistingObject, ExistingObjects, RecordedObjects } from "../../rollout";
export type { Connection } from "./connection";
export { hosts } from "./hosts";
export const {
  authentication,
  certificateSecret,
  clientFiles,
  copiedSecret,
  identity,
  issuerSecret,
  leafSecret,
  membership,
  migration,
  rollout,
  trustBundle,
} = kubernetesProviders(portsFor);
export type { FormerRoute } from "./issuer-secret";
export type { ProviderRef } from "./route";
