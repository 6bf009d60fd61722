import { type Alias, keyName } from "../../config";
import type { HandedClients } from "../action";
import { type LeafTerm, termOf } from "../checks";
import { type HostsCluster, readBundle } from "../cluster";
import { haveSameSigner, unionOfKnown } from "../x509";
import { applicationLifetimes } from "./application-lifetimes";
import { serverLeaves } from "./pause";
import { foldersOf, type HandedLeaf, type HandedTls } from "./tls";

/** The certificates that the program passes, and who renews them. */
export interface HandedCertificates extends Pick<HandedTls, "ca" | "leaves"> {
  /** The argument with which the program issues and renews them itself; absent if they come from elsewhere. */
  issuedWith?: "tls.ca" | "caKey" | undefined;
  /** Whether the program also renews the server certificate of a paused CA rotation. */
  renewsOldServer?: boolean;
  /** Whether they are the first that the cluster has had, so that nothing shows that anybody renews them. */
  isFirst?: boolean | undefined;
  /** The certificates of `tls.clients`, which never reach the hosts. */
  applications?: HandedClients | undefined;
}

/** The lifetimes of the certificates that the hosts have after the update. */
export async function handedLifetimes(cluster: HostsCluster, handed: HandedCertificates): Promise<LeafTerm[]> {
  const { spec, ports } = cluster;
  const { ca = "", leaves, issuedWith, isFirst = false } = handed;
  const passed = foldersOf(spec).flatMap((folder): LeafTerm[] => {
    const term = termOf(folder as Alias, leaves[folder]!.certificate, ca, ports.clock.now(), "Pass a renewed chain");
    if (!term) return [];
    const supplied = { path: `certificates.${folder}`, what: "the certificate", fix: "Pass a renewed one" };
    return [{ ...term, isFirst, ...(!issuedWith && { supplied }), ...(issuedWith === "tls.ca" && { hasOwnCa: true }) }];
  });
  const isHeld = spec.tls?.pauseCAChange && !handed.renewsOldServer;
  const held = isHeld ? await heldLifetimes(cluster, leaves.server!, ca) : [];
  return [...passed, ...held, ...(await applicationLifetimes(cluster, handed.applications ?? {}, ca))];
}

/** Nothing renews the server certificates that the hosts keep during a paused CA rotation. */
async function heldLifetimes(cluster: HostsCluster, next: HandedLeaf, ca: string): Promise<LeafTerm[]> {
  const cas = unionOfKnown(await readBundle(cluster), ca) ?? "";
  const fix = `Renew that CA or remove ${keyName("tls.pauseCAChange")}`;
  return [...(await serverLeaves(cluster)).values()]
    .filter(({ certificate }) => !haveSameSigner(certificate, next.certificate, cas))
    .flatMap(({ certificate }) => termOf("server", certificate, cas, cluster.ports.clock.now(), fix) ?? [])
    .map((term) => ({ ...term, isHeld: true }));
}
