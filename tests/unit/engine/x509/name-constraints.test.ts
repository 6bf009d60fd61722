import { refusedName } from "../../../../engine/x509/name-constraints";
import type { CertificateProfile, NameLists } from "../../../../engine/x509/profile";

const NONE: NameLists = { dns: [], ips: [], uris: [], emails: [] };

/** Why a CA with these constraints may not sign these names. */
function refused(
  names: Partial<NameLists>,
  constraints: { permitted?: Partial<NameLists>; excluded?: Partial<NameLists> },
) {
  const nameConstraints = {
    permitted: { ...NONE, ...constraints.permitted },
    excluded: { ...NONE, ...constraints.excluded },
  };
  return refusedName({ ...NONE, ...names }, { nameConstraints } as unknown as CertificateProfile);
}

test.each<[string, Partial<NameLists>, Parameters<typeof refused>[1], string | undefined]>([
  ["a kind without constraints is allowed", { ips: ["10.0.0.1"] }, { permitted: { dns: ["x.org"] } }, undefined],
  ["a subdomain of a permitted name", { dns: ["a.x.org"] }, { permitted: { dns: ["x.org"] } }, undefined],
  [
    "another name",
    { dns: ["a.y.org"] },
    { permitted: { dns: ["x.org"] } },
    "the DNS name a.y.org is not permitted (only x.org)",
  ],
  [
    "the name itself, if only subdomains are permitted",
    { dns: ["x.org"] },
    { permitted: { dns: [".x.org"] } },
    "the DNS name x.org is not permitted (only .x.org)",
  ],
  [
    "an empty exclusion covers all names",
    { dns: ["x.org"] },
    { excluded: { dns: [""] } },
    "it excludes the DNS name x.org (all)",
  ],
  [
    "a wildcard covers an excluded subdomain",
    { dns: ["*.x.org"] },
    { excluded: { dns: ["a.x.org"] } },
    "it excludes the DNS name *.x.org (a.x.org)",
  ],
  ["an address in the range", { ips: ["10.0.0.1"] }, { permitted: { ips: ["10.0.0.0/8"] } }, undefined],
  [
    "an address of the other family",
    { ips: ["::1"] },
    { permitted: { ips: ["10.0.0.0/8"] } },
    "the IP address ::1 is not permitted (only 10.0.0.0/8)",
  ],
  ["the host of a URI", { uris: ["spiffe://x.org/etcd"] }, { permitted: { uris: ["x.org"] } }, undefined],
  [
    "an invalid URI",
    { uris: ["not a uri"] },
    { permitted: { uris: ["x.org"] } },
    "the URI not a uri is not permitted (only x.org)",
  ],
])("%s", (_, names, constraints, expected) => expect(refused(names, constraints)).toBe(expected));

test("a CA without constraints refuses no name", () => {
  expect(refusedName({ ...NONE, dns: ["x.org"] }, {} as CertificateProfile)).toBeUndefined();
});
