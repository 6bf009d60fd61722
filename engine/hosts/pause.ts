import { certificateOf, codedProblem, keyName } from "../../config";
import { type HostsCluster, Refusal, readBundle } from "../cluster";
import { anchorsOf, casNotIn, chainsTo, firstEnding, union } from "../x509";
import type { HostsRequest } from "./actions";
import { leafProblem, namesInUse } from "./handed";
import type { HandedLeaf } from "./tls";

/** For a preview that ends before it compares the CAs. */
export function pauseIsSet(): string {
  return `${keyName("tls.pauseCAChange")} is set: members keep trusting their current CAs, and serve no certificate from a new CA. When every client has loaded the caBundle output and its new certificate, remove the key`;
}

interface Held {
  request: HostsRequest;
  warnings: string[];
}

/**
 * While a CA rotation is paused, returns the request with a server certificate from the old CA, so that every later write
 * to a host uses that certificate. Throws `Refusal` if the old CA has none that members can serve.
 */
export async function withOldServer(cluster: HostsCluster, request: HostsRequest): Promise<Held> {
  const unchanged = { request, warnings: [] };
  const bundle = request.spec.tls?.pauseCAChange && (await readBundle(cluster));
  if (!bundle) return unchanged;
  const { leaves, formerLeaves = [], ca = "" } = request;
  const byHost = await serverLeaves(cluster);
  const live = [...byHost.values()];
  const cas = (live.length > 0 ? live : formerLeaves)
    .map(({ certificate }) => anchorsOf(certificate, bundle).join(""))
    .find((pem) => pem !== "" && !chainsTo(leaves.server!.certificate, pem));
  if (cas === undefined) {
    if (live.length === 0 && casNotIn({ pem: bundle }, { pem: ca }).length > 0) throw cannotKeep("no host has it");
    return unchanged;
  }
  const old = [...formerLeaves, ...live].filter(({ certificate }) => chainsTo(certificate, cas));
  const server = old.find((leaf) => faultOf(cluster, leaf, cas) === undefined);
  const both = { ...request, ca: union(`${ca}\n${bundle}`) };
  const differ = new Set(old.map(({ certificate }) => certificate)).size > 1 && !formerLeaves.includes(server!);
  if (differ || (!server && live.length === cluster.spec.replicas)) return withOwnServers(cluster, both, byHost, cas);
  if (!server) throw cannotKeep(faultOf(cluster, old[0]!, cas)!);
  return {
    request: { ...both, leaves: { ...leaves, server } },
    warnings: [...(formerLeaves.includes(server) ? [] : expiry(cluster, server, cas)), ...sharedFolder(cluster)],
  };
}

/** Installers issue one certificate per host. A host without a certificate from the old CA gets the one from the new CA. */
function withOwnServers(
  cluster: HostsCluster,
  request: HostsRequest,
  byHost: Map<string, HandedLeaf>,
  cas: string,
): Held {
  const kept = [...byHost].filter(([, { certificate }]) => chainsTo(certificate, cas));
  const unnamed = { ...certificateOf(cluster.spec.tls, "server")!, dnsNames: [], ipAddresses: [] };
  for (const [name, leaf] of kept) {
    const fault = leafProblem(cluster.spec, unnamed, leaf, cas, cluster.ports.clock.now());
    if (fault) throw cannotKeep(`${name}: ${fault.rule}`);
  }
  const keptOn = kept.map(([name]) => name);
  const others = cluster.spec.hosts!.members.filter(({ name }) => !keptOn.includes(name));
  const warnings = [
    ...kept.flatMap(([, leaf]) => expiry(cluster, leaf, cas)).slice(0, 1),
    ...others.map(
      ({ name }) =>
        `${name} has no certificate of the old CA, so it serves only clients that trust the new one. Give all clients both CAs`,
    ),
    ...sharedFolder(cluster),
  ];
  return { request: { ...request, keptOn }, warnings };
}

/**
 * The server certificates by host. They differ after an adoption or an interrupted update, or if a host has run its
 * install script.
 */
export async function serverLeaves(cluster: HostsCluster): Promise<Map<string, HandedLeaf>> {
  const all = cluster.spec.hosts!.members.map(async (host): Promise<[string, HandedLeaf][]> => {
    const leaf = await cluster.secretOf(host, "server");
    return leaf ? [[host.name, leaf]] : [];
  });
  return new Map((await Promise.all(all)).flat());
}

function faultOf({ ports, spec }: HostsCluster, leaf: HandedLeaf, cas: string): string | undefined {
  const asked = namesInUse(spec, certificateOf(spec.tls, "server")!, leaf, leaf);
  return leafProblem(spec, asked, leaf, cas, ports.clock.now())?.rule;
}

function cannotKeep(why: string): Refusal {
  const rule = `cannot keep the server certificate of the old CA: ${why}`;
  const fix =
    "Pass a new one of that CA as certificates.server, with both CAs in `ca`, or remove the key to complete the CA rotation";
  return new Refusal([codedProblem("ETCD_CERTIFICATE_UNUSABLE", "tls.pauseCAChange", true, rule, fix)]);
}

/** A warning in the last third of the lifetime. */
function expiry({ ports }: HostsCluster, { certificate }: HandedLeaf, cas: string): string[] {
  const { validFromDate, validTo, validToDate } = firstEnding(certificate, cas, ports.clock.now());
  const end = validToDate.getTime();
  if (end - ports.clock.now() > (end - validFromDate.getTime()) / 3) return [];
  return [
    `nothing renews the server certificate of the old CA. Remove ${keyName("tls.pauseCAChange")} before it expires on ${validTo}`,
  ];
}

function sharedFolder({ spec }: HostsCluster): string[] {
  if (certificateOf(spec.tls, "client")!.secretName !== "server") return [];
  return [
    `the hosts have no client certificate apart from the server's, which ${keyName("tls.pauseCAChange")} keeps with the old CA. Add one for clients that read it only when they start`,
  ];
}
