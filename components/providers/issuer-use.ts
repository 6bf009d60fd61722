import { issuerInUseProblems, type NamedIssuer, Refusal, tolerate } from "../../engine";
import type { CommonInputs, Methods } from "./base";
import type { ProviderPorts } from "./ports";

/** Guards the key of an `EtcdIssuer`: it depends on the issuer's objects, so Pulumi deletes it before any of them. */
export const issuerUse: Methods<CommonInputs & NamedIssuer, ProviderPorts> = {
  id: ({ namespace, secretName }) => `${namespace}/${secretName}`,
  replacing: ["kind", "namespace", "secretName"],
  check: async () => ({}),
  diff: () => false,

  async delete(ports, issuer) {
    // Without cert-manager, there are no Certificates.
    const problems = await issuerInUseProblems(ports, issuer).catch(tolerate("not-found"));
    if (problems?.length) throw new Refusal(problems);
  },
};
