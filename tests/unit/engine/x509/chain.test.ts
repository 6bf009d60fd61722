import { chainFault, type Purpose, purposesOf } from "../../../../engine/x509/chain";
import { Authority, type IssueOptions } from "../../../simulation/world/pki";

const NOW = Date.parse("2030-01-01");
const EXPIRED = { notAfter: new Date("2029-12-31") };
const NOT_YET = { notBefore: new Date("2030-01-02") };

interface Case {
  root?: IssueOptions;
  intermediate?: IssueOptions;
  leaf?: IssueOptions;
  purposes?: Purpose[];
}

/** Judges a leaf whose intermediate is signed by a trusted root. */
function judged({ root = {}, intermediate = {}, leaf = {}, purposes = ["server auth"] }: Case): string | undefined {
  const anchor = Authority.root("root", { serial: 10, ...root });
  const middle = anchor.intermediate("middle", { serial: 11, ...intermediate });
  const { certificate } = middle.issue("leaf", { serial: 12, ...leaf });
  return chainFault(certificate + middle.certificate, anchor.certificate, { now: NOW, purposes })?.why;
}

const dns = (...dnsNames: string[]) => ({ dnsNames });

test.each<[string, Case]>([
  ["an ordinary chain", {}],
  ["a key usage with keyCertSign", { root: { keyUsage: "keyCertSign" } }],
  ["a sufficient path length", { root: { pathLength: 1 }, intermediate: { pathLength: 0 } }],
  ["a root that is self-signed with SHA-1, because that signature is not verified", { root: { digest: "sha1" } }],
  ["a root of X.509 version 1, which has no extensions", { root: { version1: true } }],
  ["a purpose that every certificate allows", { intermediate: { usages: ["serverAuth", "clientAuth"] } }],
  ["any purpose", { intermediate: { usages: ["any"] }, leaf: { usages: ["any"] } }],
  [
    "permitted names",
    {
      root: {
        permits: { dnsNames: ["svc"], ipAddresses: ["10.0.0.0/255.0.0.0", "fd00::/ffff::"], uris: [".x.org"] },
        excludes: { dnsNames: ["kube.svc"], emailAddresses: ["x.org"] },
      },
      leaf: {
        names: {
          dnsNames: ["a.svc", "*.b.svc"],
          ipAddresses: ["10.1.2.3", "fd00::1"],
          uris: ["spiffe://a.x.org/b"],
          emailAddresses: ["a@y.org"],
        },
      },
    },
  ],
  ["names of a kind without constraints", { root: { permits: dns("svc") }, leaf: { names: { uris: ["x:y"] } } }],
])("accepted: %s", (_, parts) => {
  expect(judged(parts)).toBeUndefined();
});

test.each<[string, Case, RegExp]>([
  ["an expired leaf", { leaf: EXPIRED }, /^CN=leaf \(serial 0C, SHA-256 \S+\) expired on Dec 31 /],
  ["a leaf that is not valid yet", { leaf: NOT_YET }, /^CN=leaf .* is not valid before Jan {2}2 /],
  ["an expired intermediate", { intermediate: EXPIRED }, /^CN=middle \(serial 0B, .* expired on/],
  ["an expired root", { root: EXPIRED }, /^CN=root \(serial 0A, .* expired on/],
  ["a root that is not valid yet", { root: NOT_YET }, /^CN=root .* is not valid before/],
  ["a root without basic constraints", { root: { unconstrained: true } }, /^CN=root .* is not a CA .*CA:TRUE/],
  ["a root with CA:FALSE", { root: { intermediate: false } }, /^CN=root .* is not a CA/],
  ["an intermediate with CA:FALSE", { intermediate: { intermediate: false } }, /^CN=middle .* is not a CA/],
  ["an intermediate of X.509 version 1", { intermediate: { version1: true } }, /^CN=middle .* is not a CA .*CA:TRUE/],
  ["a leaf that is signed with SHA-1", { leaf: { digest: "sha1" } }, /^CN=leaf .* is signed with an algorithm .*SHA-1/],
  ["a CA without keyCertSign", { root: { keyUsage: "digitalSignature" } }, /^CN=root .*keyCertSign is missing/],
  ["a path that is too long", { root: { pathLength: 0 } }, /^CN=root .* allows 0 CAs below it \(pathLen\), .* are 1$/],
  ["a leaf for another purpose", { leaf: { usages: ["clientAuth"] } }, /^CN=leaf .* is not valid for server auth/],
  [
    "an intermediate for another purpose",
    { intermediate: { usages: ["clientAuth"] } },
    /^CN=middle .* is not valid for server auth/,
  ],
  ["a root for another purpose", { root: { usages: ["clientAuth"] } }, /^CN=root .* is not valid for server auth/],
  [
    "a chain that allows only one of two purposes",
    { purposes: purposesOf("peer"), intermediate: { usages: ["serverAuth"] } },
    /^CN=middle .* is not valid for client auth/,
  ],
  [
    "a name that is not permitted",
    { root: { permits: dns("example.org") }, leaf: { names: dns("db.example.org", "db.data.svc") } },
    /^CN=root .* has name constraints: the DNS name db\.data\.svc is not permitted \(only example\.org\)/,
  ],
  [
    "a name that only has a similar ending",
    { root: { permits: dns("svc") }, leaf: { names: dns("db.othersvc") } },
    /DNS name db\.othersvc is not permitted/,
  ],
  [
    "a name that is excluded by an intermediate",
    { intermediate: { excludes: dns("data.svc") }, leaf: { names: dns("db.data.svc") } },
    /^CN=middle .* it excludes the DNS name db\.data\.svc \(data\.svc\)/,
  ],
  [
    "a wildcard that covers an excluded name",
    { root: { excludes: dns("a.svc") }, leaf: { names: dns("*.svc") } },
    /excludes the DNS name \*\.svc/,
  ],
  [
    "an address of the other family",
    { root: { permits: { ipAddresses: ["10.0.0.0/255.0.0.0"] } }, leaf: { names: { ipAddresses: ["::1"] } } },
    /the IP address ::1 is not permitted \(only 10\.0\.0\.0\/8\)/,
  ],
  [
    "an address that is excluded",
    { root: { excludes: { ipAddresses: ["127.0.0.0/255.0.0.0"] } }, leaf: { names: { ipAddresses: ["127.0.0.1"] } } },
    /excludes the IP address 127\.0\.0\.1/,
  ],
  [
    "a mailbox that is excluded",
    { root: { excludes: { emailAddresses: ["a@X.org"] } }, leaf: { names: { emailAddresses: ["a@x.org"] } } },
    /excludes the email address a@x\.org/,
  ],
  [
    "a critical extension that Go does not know",
    { root: { critical: "2a03" } },
    /^CN=root .* critical extension .*1\.2\.3/,
  ],
])("refused with name and rule: %s", (_, parts, why) => {
  expect(judged(parts)).toMatch(why);
});

describe("if there are several chains to a CA", () => {
  const old = Authority.root("root", EXPIRED);
  const renewed = old.renewed({ serial: 2 });
  const { certificate } = old.issue("leaf");
  const terms = { now: NOW, purposes: purposesOf("peer") };

  test("one valid chain is enough", () => {
    expect(chainFault(certificate, old.certificate + renewed.certificate, terms)).toBeUndefined();
    expect(chainFault(certificate, renewed.certificate + old.certificate, terms)).toBeUndefined();
  });

  test("a CA of the same name with another key does not count", () => {
    const fault = chainFault(certificate, Authority.root("root").certificate, terms);
    expect(fault).toMatchObject({ unknown: true, why: expect.stringMatching(/^CN=leaf .* is signed by CN=root, but/) });
  });

  test("the fault of a known CA is reported before an unknown CA, in every order", () => {
    const middle = Authority.root("elsewhere").intermediate("middle");
    const expired = middle.renewed(EXPIRED, Authority.root("another"));
    const leaf = middle.issue("leaf").certificate;
    const anchor = Authority.root("root").certificate;
    for (const ways of [middle.certificate + expired.certificate, expired.certificate + middle.certificate]) {
      expect(chainFault(leaf + ways, anchor, terms)).toMatchObject({
        unknown: false,
        why: expect.stringMatching(/^CN=middle .* expired on/),
      });
    }
  });

  test("a leaf that is trusted itself is accepted; an empty leaf or trust bundle is not", () => {
    expect(chainFault(certificate, certificate, terms)).toBeUndefined();
    expect(chainFault(certificate, "", terms)?.unknown).toBe(true);
    expect(chainFault("", certificate, terms)?.unknown).toBe(true);
  });
});

test("the purposes of each alias", () => {
  expect(purposesOf("server")).toEqual(["server auth"]);
  expect(purposesOf("client")).toEqual(["client auth"]);
  expect(purposesOf("server", "client")).toEqual(["server auth", "client auth"]);
});
