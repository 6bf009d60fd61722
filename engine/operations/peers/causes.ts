import { describeProblem, PEER_PORT, peerServiceHost, peerServiceName, problem, terms } from "../../../config";
import type { Cluster } from "../../cluster";
import type { Dial } from "../../members";
import { tolerate } from "../../ports";
import { certificatesOf, isValidFor } from "../../x509";

/** The error message for failed dials through the members' Services, with the likely cause of the first failure. */
export async function whyUnreachable(cluster: Cluster, failed: Dial[]): Promise<string> {
  const sorted = [...failed].sort(
    (a, b) => a.to.pod.ordinal - b.to.pod.ordinal || a.from.pod.ordinal - b.from.pod.ordinal,
  );
  const names = [...new Set(sorted.map(({ to }) => to.pod.name))].join(" and ");
  const [cause, fix] = await causeOf(cluster, sorted[0]!);
  const rule = `${cause}. The cluster is healthy, and dials ${names} by pod name`;
  return describeProblem(problem("service.stablePeers", true, rule, `${fix}, or remove the key`));
}

async function causeOf(cluster: Cluster, { from, to: { pod } }: Dial): Promise<[cause: string, fix: string]> {
  const { spec } = cluster;
  const [service, host] = [peerServiceName(spec, pod.ordinal), peerServiceHost(spec, pod.ordinal)];
  if (!(await cluster.get("v1", "Service", service)))
    return [`Service ${service} does not exist`, `Run ${terms().reapply}, which creates it again`];
  const dial = `${from.pod.name} cannot dial ${pod.name} through Service ${service}`;
  const blocked = "a NetworkPolicy or firewall drops these connections, or DNS or kube-proxy does not know the Service";
  if (!spec.tls) return [`${dial}: ${blocked}`, `Let the members reach port ${PEER_PORT} of these Services`];
  const served = await cluster
    .servedCertificate(pod, PEER_PORT, await cluster.loadCredentials())
    .catch(tolerate("no-answer"));
  if (served && !isValidFor(certificatesOf(served)[0]!, host))
    return [`${dial}, because its peer certificate lacks the name ${host}`, "Let the issuer sign that name"];
  return [
    `${dial}. If the log of ${pod.name} says "does not match any of DNSNames", the network masquerades connections to Services, and etcd refuses their source address. Otherwise, ${blocked}`,
    `Let the members reach port ${PEER_PORT} of these Services from their own addresses`,
  ];
}
