import type { EtcdSpec } from "../../../config";
import {
  issuerWarnings,
  type LeafTerm,
  nearOutages,
  previousCertificateNotes,
  trustExpiryNote,
  unrenewedNote,
} from "../../checks";
import { isOnKubernetes } from "../../cluster";
import { tolerate } from "../../ports";
import { type Notice, noticesOf, type Status, textsOf } from "./moments";
import { refusedCertificates } from "./refused";

/**
 * Finds certificates that are refused or expire, and issuers that fail. Only in an update with nothing else to do is a
 * failing issuer an outage, so that an update that repairs something can succeed.
 */
export async function checkCertificates(status: Status): Promise<Notice[]> {
  const { cluster, running, hasWork } = status;
  if (status.isReadOnly) return [];
  const [terms, refused, down = []] = await Promise.all([
    status.lifetimes,
    running ? refusedCertificates(cluster, running) : [],
    !hasWork && isOnKubernetes(cluster) ? issuerWarnings(cluster).catch(tolerate("forbidden")) : [],
  ]);
  const issuers = noticesOf("outage", down).map((each): Notice => ({ ...each, isInPlan: true }));
  const expiry = expiryNotices(cluster.spec, terms, cluster.ports.clock.now(), down.length > 0);
  // Certificates that are refused do not "stay trusted", and the work may change how long the others do.
  const isRefused = textsOf(refused, "outage").length > 0;
  const shown = expiry.filter(({ level }) => (isRefused ? level === "outage" : !hasWork || level !== "note"));
  return [...issuers, ...refused, ...shown];
}

/** The outages that are near, or else how long members keep trusting each other without an update. */
function expiryNotices(spec: EtcdSpec, terms: LeafTerm[], now: number, isIssuerDown: boolean): Notice[] {
  const outages = nearOutages(spec, terms, now);
  if (outages.length > 0) return noticesOf("outage", outages);
  const unrenewed = isIssuerDown && unrenewedNote(terms);
  const note = unrenewed || trustExpiryNote(terms, now)?.text;
  return noticesOf("note", [note, ...previousCertificateNotes(terms)]);
}
