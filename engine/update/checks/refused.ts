import {
  certificateName,
  certificateOf,
  type EtcdSpec,
  keyName,
  type LeafSpec,
  ownCertificates,
  same,
  terms,
} from "../../../config";
import { renderCertificateNamed } from "../../../manifests";
import { gatewayFault, leafFault } from "../../certificates";
import { type Cluster, isOnKubernetes, readBundle } from "../../cluster";
import { tolerate } from "../../ports";
import { isEdited } from "../../sources";
import { type Notice, noticesOf } from "./moments";

/**
 * Judges the certificates that members and applications have now. Nothing else notices a bad renewal before a
 * connection has to be made again. `spec`: the config that the members run.
 */
export async function refusedCertificates(cluster: Cluster, spec: EtcdSpec): Promise<Notice[]> {
  // On hosts, the update refuses to install a certificate with a fault, and replaces any other that it finds.
  const own = ownCertificates(spec.tls).filter(({ alias }) => isOnKubernetes(cluster) || alias === "server");
  const found = await Promise.all(
    own.map((asked) => judge(cluster, spec, asked).catch(tolerate("forbidden", "invalid", "no-answer"))),
  );
  const texts = new Set(found.flatMap((each) => (each?.level === "outage" ? each.text : [])));
  const outages = [...texts].map((text) => {
    const names = own.filter((_, index) => found[index]?.text === text).map(({ secretName }) => secretName);
    const subject = names.length > 1 ? "each certificate in the Secrets" : "the certificate in Secret";
    return `${keyName("tls")}: ${subject} ${names.join(", ")} ${text}`;
  });
  return [...noticesOf("outage", outages), ...found.flatMap((each) => (each?.level === "warning" ? each : []))];
}

/** The text of an outage lacks its subject. */
async function judge(cluster: Cluster, spec: EtcdSpec, asked: LeafSpec): Promise<Notice | undefined> {
  const [bundle, material] = await Promise.all([readBundle(cluster), cluster.secret(asked.secretName)]);
  if (!material || bundle === undefined) return undefined;
  // Only the names that connections need: a change of the requested ones may be under way.
  const needed = { ...asked, dnsNames: [], ipAddresses: [], uris: [], emailAddresses: [] };
  const fault = isOnKubernetes(cluster) && leafFault(spec, needed, material, bundle, cluster.ports.clock.now());
  // The plan has the steps for these, and the lifetimes have their own notices.
  if (fault && (fault.kind === "lifetime" || fault.kind === "untrusted")) return undefined;
  if (fault) {
    const text = `${fault.why}. Open connections still work, but new ones fail. ${await remedy(cluster, asked)}`;
    return { level: "outage", text };
  }
  const gateway = asked.alias === "server" ? gatewayFault(spec, material.certificate) : undefined;
  return gateway && { level: "warning", text: `the server certificate ${gateway.why}. ${gateway.fix}` };
}

async function remedy(cluster: Cluster, { alias, issuerRef }: LeafSpec): Promise<string> {
  const { spec } = cluster;
  const { tls } = spec;
  if (!issuerRef || !same(certificateOf(tls, alias)?.issuerRef, issuerRef))
    return "Restart no member yourself before this update has replaced it";
  const rendered = renderCertificateNamed(spec, certificateName(spec, alias));
  if (rendered && isOnKubernetes(cluster) && (await isEdited(cluster, rendered)))
    return `Restart no member. Somebody has changed its Certificate: run ${terms().update}, which restores it`;
  return `Restart no member. Correct the role or policy of ${issuerRef.kind} ${issuerRef.name}, or choose another source of certificates, and run an update, which has it reissued`;
}
