import { canonicalIp } from "../formats";
import { type ConfigProblem, problem } from "../problems";
import { leafPath, ownCertificates } from "../source";
import type { TlsSpec } from "../types";

/** An IPv4 address has the syntax of a DNS name. It only warns, because correcting it reissues the certificate. */
export function* dnsNameWarnings(tls: TlsSpec | undefined): Iterable<ConfigProblem> {
  for (const { alias, dnsNames, ipAddresses } of ownCertificates(tls)) {
    for (const name of dnsNames.filter((each) => canonicalIp(each) !== undefined)) {
      const rule =
        "is an IP address, but the certificate has it as a DNS name, which TLS does not match with an address";
      const action = ipAddresses.includes(name) ? "Remove it, since ipAddresses has it" : "Move it to ipAddresses";
      yield problem(`${leafPath(alias)}.dnsNames`, name, rule, `${action}. That reissues the certificate`);
    }
  }
}
