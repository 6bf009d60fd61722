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
import { Command, type Session } from "./session";
import { withSurroundings } from "./surroundings";
import { trustBundle } from "./trust-bundle";

/** The providers of a cluster on Kubernetes. `open`: opens the ports for a resource. */
export function kubernetesProviders(
  open: (inputs: CommonInputs, session: Session) => ProviderPorts | Promise<ProviderPorts>,
) {
  const command = new Command();
  return {
    // On hosts, the owner is only an ID in the state.
    identity: provider((inputs, session) => (inputs.place ? open(inputs, session) : undefined), identity, command),
    trustBundle: provider(open, withSurroundings(trustBundle), command),
    certificateSecret: provider(open, certificateSecret, command),
    issuerSecret: provider(open, issuerSecret, command),
    leafSecret: provider(open, leafSecret, command),
    copiedSecret: provider(open, copiedSecret, command),
    migration: provider(open, migration, command),
    rollout: provider(open, withSurroundings(rollout), command),
    membership: provider(open, membership, command),
    authentication: provider(open, authentication, command),
  };
}
