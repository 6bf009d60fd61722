import { type Alias, type EtcdSpec, keyName, type LeafSpec, leafPath, ownCertificates } from "../../config";
import { gatewayFault, leafFault } from "../certificates";
import { type Cluster, isOnKubernetes, readBundle } from "../cluster";
import { tolerate } from "../ports";
import { type Notice, noticesOf } from "./notice";

/**
 * Judges the certificates that members and applications have now. Nothing else notices a bad renewal before a
 * connection has to be made again. `spec`: the config that the members run.
 */
export async function refusedCertificates(cluster: Cluster, spec: EtcdSpec): Promise<Notice[]> {
  if (!spec.tls) return [];
  const judge = async (asked: LeafSpec): Promise<Notice[]> => {
    const [bundle, material] = await Promise.all([readBundle(cluster), cluster.secret(asked.secretName)]);
    if (!material || bundle === undefined) return [];
    // Only the names that connections need: a change of the requested ones may be under way.
    const needed = { ...asked, dnsNames: [], ipAddresses: [], uris: [], emailAddresses: [] };
    const fault = isOnKubernetes(cluster) && leafFault(spec, needed, material, bundle, cluster.ports.clock.now());
    // The plan has the steps for these, and the lifetimes have their own notices.
    if (fault && (fault.kind === "lifetime" || fault.kind === "untrusted")) return [];
    const path = keyName(leafPath(asked.alias));
    if (fault) {
      const text = `${path}: the certificate in Secret ${asked.secretName} ${fault.why}. Open connections still work, but new ones fail`;
      return noticesOf("outage", [`${text}. ${remedy(spec, asked)}`]);
    }
    const gateway = asked.alias === "server" && gatewayFault(spec, material.certificate);
    return gateway ? noticesOf("warning", [`the server certificate ${gateway.why}. ${gateway.fix}`]) : [];
  };
  // On hosts, the update refuses to install a certificate with a fault, and replaces any other that it finds.
  const own = ownCertificates(spec.tls).filter(({ alias }) => isOnKubernetes(cluster) || alias === "server");
  const found = await Promise.all(own.map((each) => judge(each).catch(tolerate("forbidden", "invalid", "no-answer"))));
  return found.flatMap((notices) => notices ?? []);
}

function remedy({ tls }: EtcdSpec, { alias, issuerRef }: LeafSpec): string {
  const given = tls!.secrets?.[alias as Alias];
  if (given) return `An update copies it from Secret ${given} again`;
  if (!issuerRef) return "An update writes it again";
  return `An update has it reissued. First correct the role or policy of ${issuerRef.kind} ${issuerRef.name}, or choose another source of certificates. Restart no member until then`;
}
