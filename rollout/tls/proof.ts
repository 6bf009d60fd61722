import { certificateOf, type EtcdSpec } from "../../config";
import { hasTlsMembers, type Update } from "../action";
import { type ComingLeaves, connectionProblems, rootWarnings, type TrustChange } from "../certificates";
import { isOnKubernetes, type KubeCluster, refuse } from "../cluster";
import { readGiven } from "../sources";
import type { Trust } from "../x509";

/**
 * Throws `Refusal` if the engine could not connect to the members on the way to these CAs. Returns warnings about other
 * clients. `probes`: what the issuers have signed on trial.
 */
export async function proveTrust(
  update: Update,
  spec: EtcdSpec,
  trust: Trust | undefined,
  probes: ComingLeaves = {},
): Promise<string[]> {
  const cluster = update.cluster.withSpec(spec);
  // The certificates of hosts are arguments, which are tried before the update begins.
  if (!trust?.pem || !isOnKubernetes(cluster)) return [];
  const [{ observation, bundle }, given] = await Promise.all([update.live(), givenLeaves(cluster)]);
  const served = hasTlsMembers(observation) && certificateOf(observation.liveTls, "server");
  const change: TrustChange = {
    casPath: "etcd:tls.trustedCAs",
    settled: trust.pem,
    leaves: { ...given, ...probes },
    live: served && bundle?.pem ? { bundle: bundle.pem, server: () => cluster.secret(served.secretName) } : undefined,
  };
  refuse(await connectionProblems(cluster.ports.tls, change));
  return rootWarnings(change, trust.server);
}

async function givenLeaves(cluster: KubeCluster): Promise<ComingLeaves> {
  const aliases = (["server", "client"] as const).filter((alias) => cluster.spec.tls?.secrets?.[alias]);
  const read = aliases.map(async (alias) => [
    alias,
    { path: `etcd:tls.secrets.${alias}`, material: await readGiven(cluster, alias) },
  ]);
  return Object.fromEntries(await Promise.all(read));
}
