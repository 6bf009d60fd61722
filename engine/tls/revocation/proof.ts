import { CLIENT_PORT, httpPorts, METRICS_TLS_PORT, PEER_PORT } from "../../../config";
import { revocationsOf } from "../../../manifests";
import { CALL_DEADLINE_MS, type Cluster, type RevocationList } from "../../cluster";
import type { LivePod, ProbeTarget } from "../../ports";
import { certificateWithSerial } from "../../x509";

/** Whether the member was started with a revocation list. */
export function readsList({ annotations }: LivePod): boolean {
  return revocationsOf(annotations) !== undefined;
}

/**
 * How a member fails to enforce the newest entry of the list. The revoked key is gone, and not needed: etcd compares the
 * serial numbers of all certificates that a client sends, so the update adds one with that number to its own.
 */
export async function enforcementFaults(cluster: Cluster, pod: LivePod, list: RevocationList): Promise<string[]> {
  const address = await cluster.address(pod);
  const credentials = await cluster.loadCredentials();
  const probe = (target: ProbeTarget, added = ""): Promise<string> => {
    const shown = { ...credentials, certificate: `${credentials.certificate}\n${added}` };
    return cluster.ports.etcd.probe({ ...address, scheme: "https", credentials: shown }, CALL_DEADLINE_MS, target);
  };
  const newest = list.revoked.at(-1);
  const revoked = newest && certificateWithSerial(newest.serial);
  const faults = portsOf(cluster, pod).map(async ({ mustAdmit, ...target }) => {
    const [valid, refused] = await Promise.all([mustAdmit && probe(target), revoked && probe(target, revoked)]);
    return [
      ...(valid && valid !== "accepted" ? [`${pod.name}: a valid certificate is ${valid} on port ${target.port}`] : []),
      ...(refused && refused !== "refused"
        ? [`${pod.name}: the revoked certificate of ${newest!.client} is ${refused} on port ${target.port}`]
        : []),
    ];
  });
  return (await Promise.all(faults)).flat();
}

/** The ports that ask for a certificate. Those for peers and metrics may refuse the update's own for other reasons. */
function portsOf({ spec }: Cluster, { flags = {} }: LivePod): (Required<ProbeTarget> & { mustAdmit?: true })[] {
  const hasHttpPort = "listen-client-http-urls" in flags;
  const forClients = [
    { port: CLIENT_PORT, protocol: hasHttpPort ? "grpc" : "http", mustAdmit: true } as const,
    ...(hasHttpPort ? httpPorts(spec) : []).map((port) => ({ port, protocol: "http", mustAdmit: true }) as const),
    ...(flags["listen-metrics-urls"]?.includes("https:")
      ? [{ port: METRICS_TLS_PORT, protocol: "metrics" } as const]
      : []),
  ];
  return [
    ...("client-crl-file" in flags ? forClients : []),
    ...(flags["listen-peer-urls"]?.startsWith("https:") ? [{ port: PEER_PORT, protocol: "http" } as const] : []),
  ];
}
