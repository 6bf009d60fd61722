import { type CodedProblem, type EtcdSpec, type IssuerRef, type LeafSpec, leafPath } from "../../config";
import { namesAdvice } from "../certificates";
import type { SecretMaterial } from "../ports";
import { certificatesOf, chainsTo, inOneLine, readProfile, refusedName } from "../x509";

/**
 * The first name of these certificates that the name constraints of an issuer's CAs forbid. `signed`: the issuer's own
 * certificate, or one that it has signed.
 */
export function forbiddenNames(
  spec: EtcdSpec,
  ref: IssuerRef,
  leaves: LeafSpec[],
  signed: SecretMaterial,
): CodedProblem[] {
  const anchors = certificatesOf(signed.ca ?? "").filter((ca) => chainsTo(signed.certificate, ca.toString()));
  const cas = [...certificatesOf(signed.certificate), ...anchors.slice(0, 1)];
  for (const { alias, dnsNames: dns, ipAddresses: ips, uris, emailAddresses: emails } of leaves) {
    for (const ca of cas) {
      const why = refusedName({ dns, ips, uris, emails }, readProfile(ca));
      if (!why) continue;
      const rule = `cannot come from ${ref.kind} ${ref.name}, whose CA ${inOneLine(ca.subject)} has name constraints: ${why}`;
      return [
        {
          code: "ETCD_CERTIFICATE_UNUSABLE",
          path: `etcd:${leafPath(alias)}`,
          rule,
          fix: `To use this CA, ${namesAdvice(spec)}`,
        },
      ];
    }
  }
  return [];
}
