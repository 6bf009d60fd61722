import { certificateSource } from "../../config";
import type { Part, Planning } from "../action";
import { WARN_MS } from "../checks";
import { casNotIn, certificatesOf, endOf, inOneLine, isAmong, type Trust } from "../x509";

/** Warns before members restart for a CA that will not last. Afterwards, the old CA is no way back. */
export async function warnOfEndingCa(planning: Planning, finalCas: Trust | undefined): Promise<Part> {
  const { spec, ports } = planning.cluster;
  const { bundle } = await planning.live();
  // The cluster's own CAs are renewed without the user.
  if (!spec.tls || spec.tls.issuer || certificateSource(spec.tls) === "ca") return {};
  if (!bundle?.pem || !finalCas?.pem || casNotIn(bundle, finalCas).length === 0) return {};
  const soon = ports.clock.now() + WARN_MS;
  const longest = Math.max(...certificatesOf(bundle.pem).map(endOf));
  const ending = certificatesOf(finalCas.pem).filter(
    (ca) => !isAmong(ca, bundle.pem!) && endOf(ca) < Math.min(soon, longest),
  );
  return {
    warnings: ending.map(
      (ca) =>
        `the new CA ${inOneLine(ca.subject)} expires on ${ca.validTo}, before the CA that it replaces. Renew it before this update, or keep the current CA`,
    ),
  };
}
