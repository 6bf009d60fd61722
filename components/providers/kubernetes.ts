import { access, early } from "../../engine/driver";
import { announceOtherUpdate } from "./announce";
import { authentication } from "./authentication";
import { type AwaitingInputs, type CommonInputs, provider } from "./base";
import { clientFiles } from "./client-files";
import { copiedSecret } from "./copied-secret";
import { certificateSecret } from "./held-secret";
import { identity } from "./identity";
import { issuedCa, issuerSecret, issuerUse } from "./issuer-secret";
import { leafSecret } from "./leaf-secret";
import { membership } from "./membership";
import { migration } from "./migration";
import { ownership } from "./ownership";
import type { ProviderPorts } from "./ports";
import { prerequisites } from "./prerequisites";
import { aroundChecks, forReaders, type KubeMethods } from "./read-only";
import { rollout } from "./rollout";
import { Command, type Session } from "./session";
import { trustBundle } from "./trust-bundle";

/** The providers of a cluster on Kubernetes. `connect`: opens the ports for a resource. */
export function kubernetesProviders(
  connect: (inputs: CommonInputs, session: Session) => ProviderPorts | Promise<ProviderPorts>,
) {
  const command = new Command();
  const open = async (inputs: CommonInputs, session: Session): Promise<ProviderPorts> =>
    withLabelling(await connect(inputs, session), inputs, session);
  return {
    // On hosts, Identity is only an ID in the state and needs no ports.
    identity: provider((inputs, session) => (inputs.place ? open(inputs, session) : undefined), identity, command),
    // A read-only account cannot tell a missing Secret from one that it may not read.
    prerequisites: provider(
      open,
      forReaders({ ...prerequisites, checkReadOnly: async () => ({ waits: false }) }),
      command,
    ),
    trustBundle: provider(open, forReaders(withClusterChecks(trustBundle)), command),
    certificateSecret: provider(open, forReaders(certificateSecret), command),
    issuerSecret: provider(open, forReaders(issuerSecret), command),
    issuedCa: provider(open, issuedCa, command),
    issuerUse: provider(open, issuerUse, command),
    leafSecret: provider(open, forReaders(leafSecret), command),
    copiedSecret: provider(open, forReaders(copiedSecret), command),
    migration: provider(open, forReaders(migration), command),
    rollout: provider(open, forReaders(withClusterChecks(rollout)), command),
    membership: provider(open, forReaders(membership), command),
    ownership: provider(open, ownership, command),
    authentication: provider(open, forReaders(authentication), command),
    clientFiles: provider(open, forReaders(clientFiles), command),
  };
}

/** Adds metadata to written objects. A LeafSecret has no spec, so it passes `commonMetadata` and the cluster's name. */
function withLabelling(ports: ProviderPorts, inputs: CommonInputs, session: Session): ProviderPorts {
  const labelling = (inputs.spec ?? {
    name: inputs.cluster,
    commonMetadata: inputs.commonMetadata,
  }) as access.Labelling;
  const view = ports.view && { view: () => withLabelling(ports.view!(), inputs, session) };
  return { ...ports, ...view, kube: access.writingPort(ports.kube, labelling, session.recorded) };
}

/**
 * Runs the cluster-level checks in parallel with the check of a resource that restarts members. If both fail, the
 * cluster-level error is reported.
 */
function withClusterChecks<I extends AwaitingInputs>(methods: KubeMethods<I>): KubeMethods<I> {
  return aroundChecks(methods, (check) => async (ports, olds, news, session) => {
    const warned = news.dryRun && announceOtherUpdate(ports, news.spec, session);
    const demanded = olds.spec && early(access.assertReachable(ports, olds.spec, news.dryRun));
    const found = early(check(ports, olds, news, session));
    await warned;
    await demanded;
    return found;
  });
}
