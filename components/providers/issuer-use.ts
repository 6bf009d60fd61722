import { issuer } from "../../engine/driver";
import type { CommonInputs, Methods } from "./base";
import type { ProviderPorts } from "./ports";

/** Guards the key of an `EtcdIssuer`: it depends on the issuer's objects, so Pulumi deletes it before any of them. */
export const issuerUse: Methods<CommonInputs & issuer.NamedIssuer, ProviderPorts> = {
  id: ({ namespace, secretName }) => `${namespace}/${secretName}`,
  replacing: ["kind", "namespace", "secretName"],
  check: async () => ({}),
  diff: () => false,
  delete: issuer.assertUnused,
};
