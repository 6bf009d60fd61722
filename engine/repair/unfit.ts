import { type Alias, certificateOf, heldSecretName, memberHost } from "../../config";
import { type MemberTls, withHeldServer } from "../../manifests";
import { type LeafFault, unfitFor } from "../certificates";
import { hasKubernetes, type Observation } from "../cluster";
import type { LivePod, SecretMaterial } from "../ports";
import { isAccepted } from "../x509";

/*
 * An issuer can renew a certificate without a name or a key usage that members need. They keep their open connections,
 * but cannot make new ones, so an ordinary rolling restart would cut them off one by one. Raft needs a connection in
 * only one direction, so a member that restarts with a fit certificate of a trusted CA usually rejoins the others.
 */

type Shown = "server" | "peer";

/** Members that mount such a certificate. */
export interface Unfit {
  /** The first fault, as a sentence. */
  reason: string;
  pods: LivePod[];
  /** The aliases for which the workload's template mounts one. */
  aliases: Shown[];
  /** Whether such a member can neither dial a peer nor be dialled, because its peer certificate lacks its name. */
  isolates: boolean;
  /** Whether no client can connect to such a member. */
  refusesClients: boolean;
}

function faultOf(
  { cluster, pods }: Observation,
  alias: Shown,
  material: SecretMaterial | undefined,
): LeafFault | undefined {
  const hosts = pods.map(({ ordinal }) => memberHost(cluster.spec, ordinal));
  return material && unfitFor(alias, material.certificate, hosts);
}

/** `leaves`: the content of the Secrets that members mount, by name. */
export async function findUnfit(
  observation: Observation,
  leaves: Map<string, { alias: Alias; material: SecretMaterial | undefined }>,
): Promise<Unfit | undefined> {
  const { cluster, pods, liveTls } = observation;
  // On hosts, the update judges and replaces the files before it gets here.
  if (!hasKubernetes(observation)) return undefined;
  const isShown = (alias: Alias): alias is Shown => alias === "server" || alias === "peer";
  // A member may mount one Secret for both aliases, so only its pod tells whether the peer's rules apply.
  if (![...leaves.values()].some(({ alias, material }) => isShown(alias) && faultOf(observation, "peer", material)))
    return undefined;
  const faultsIn = (mounts: [string, Alias][]) =>
    mounts.flatMap(([name, alias]) => {
      const fault = isShown(alias) && faultOf(observation, alias, leaves.get(name)?.material);
      return fault
        ? [{ alias, kind: fault.kind, reason: `the ${alias} certificate in Secret ${name} ${fault.why}` }]
        : [];
    });
  const mounted = pods.map(({ name }) => cluster.platform.certificates.mounted!(cluster.spec, [name]));
  const ofPods = (await Promise.all(mounted)).map(faultsIn);
  const ofTemplate = faultsIn(liveTls!.certificates.map(({ secretName, alias }) => [secretName, alias]));
  const all = [...ofTemplate, ...ofPods.flat()].sort((a, b) => a.alias.localeCompare(b.alias));
  if (all.length === 0) return undefined;
  return {
    reason: all[0]!.reason,
    pods: pods.filter((_, index) => ofPods[index]!.length > 0),
    aliases: ofTemplate.map(({ alias }) => alias),
    isolates: all.some(({ alias, kind }) => alias === "peer" && kind === "names"),
    refusesClients: all.some(({ alias }) => alias === "server"),
  };
}

/** The running TLS settings, with other Secrets for some aliases. */
function mounting(tls: MemberTls, secrets: Partial<Record<Alias, string | undefined>>): MemberTls {
  const certificates = tls.certificates.map((each) => ({
    ...each,
    secretName: secrets[each.alias] ?? each.secretName,
  }));
  return { ...tls, certificates };
}

/** The running TLS settings, with the spec's Secrets in place of the unfit ones. */
export function withSpecSecrets({ cluster, liveTls }: Observation, { aliases }: Unfit): MemberTls {
  const named = aliases.map((alias) => [alias, certificateOf(cluster.spec.tls, alias)?.secretName]);
  return mounting(liveTls!, Object.fromEntries(named));
}

/** The running TLS settings, with the server certificate for peers, too. It has the members' names. */
export function withServerAsPeer(tls: MemberTls): MemberTls {
  return mounting(tls, { peer: certificateOf(tls, "server")!.secretName });
}

/** The peer certificate of these settings, if it and their server certificate exist and are fit. */
export async function fitPeerOf(observation: Observation, tls: MemberTls): Promise<SecretMaterial | undefined> {
  const [server, peer] = await Promise.all(
    (["server", "peer"] as const).map(async (alias) => {
      const material = await observation.cluster.secret(certificateOf(tls, alias)!.secretName);
      return faultOf(observation, alias, material) ? undefined : material;
    }),
  );
  return server && peer;
}

/** Whether one of these Secrets has an unfit certificate, such as the one from which a repair has moved the members. */
export async function mountsUnfit(observation: Observation, secrets: Map<Alias, string>): Promise<boolean> {
  const faults = (["server", "peer"] as const).map(async (alias) => {
    const name = secrets.get(alias);
    return name !== undefined && faultOf(observation, alias, await observation.cluster.secret(name));
  });
  return (await Promise.all(faults)).some(Boolean);
}

/** Whether members can still accept this server certificate on the peer port, from a member that they dial. */
export async function canServePeers(observation: Observation, secretName: string, trusted: string[]): Promise<boolean> {
  const { cluster, pods } = observation;
  const material = await cluster.secret(secretName);
  if (!material || faultOf(observation, "server", material)) return false;
  const isConnected = pods.length === cluster.spec.replicas && pods.length >= 3 && pods.every(({ ready }) => ready);
  return isConnected && isAccepted(material.certificate, trusted, cluster.ports.clock.now());
}

/**
 * The settings of a relay: a member that trusts both CAs, and serves the old server certificate to peers. Members that
 * have not restarted can dial it with their new certificate, and so can those that have.
 */
export function relayMounts({ cluster }: Observation, tls: MemberTls): { relay: MemberTls; others: MemberTls } {
  const others = withHeldServer(cluster.spec, tls);
  return { others, relay: mounting(others, { peer: heldSecretName(cluster.spec) }) };
}
