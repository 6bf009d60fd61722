import { authentication } from "./authentication";
import { type CommonInputs, provider } from "./base";
import { certificateSecret } from "./certificate-secret";
import { copiedSecret } from "./copied-secret";
import { identity } from "./identity";
import { issuerSecret } from "./issuer-secret";
import { leafSecret } from "./leaf-secret";
import { membership } from "./membership";
import { migration } from "./migration";
import type { ProviderPorts } from "./ports";
import { rollout } from "./rollout";
import { withSurroundings } from "./surroundings";
import { trustBundle } from "./trust-bundle";

/** The providers of a cluster on Kubernetes. `open`: opens the ports for a resource. */
export function kubernetesProviders(open: (inputs: CommonInputs) => ProviderPorts | Promise<ProviderPorts>) {
  return {
    // On hosts, the owner is only an ID in the state.
    identity: provider((inputs) => (inputs.place ? open(inputs) : undefined), identity),
    trustBundle: provider(open, withSurroundings(trustBundle)),
    certificateSecret: provider(open, certificateSecret),
    issuerSecret: provider(open, issuerSecret),
    leafSecret: provider(open, leafSecret),
    copiedSecret: provider(open, copiedSecret),
    migration: provider(open, migration),
    rollout: provider(open, withSurroundings(rollout)),
    membership: provider(open, membership),
    authentication: provider(open, authentication),
  };
}
