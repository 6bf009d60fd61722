import { writeFileSync } from "node:fs";
import { request } from "node:https";
import { certificateOf, memberHost, parseSpec } from "../../../../config";
import { TLS } from "../../../../manifests";
import { describeWithEtcd, eventually, RELEASES } from "./etcd-process";
import { RenderedMembers } from "./rendered-members";
import { TestAuthority } from "./tls-material";

jest.setTimeout(60_000);

const ADDRESS = "127.0.0.32";
const BOTH = [2379, 2380];

/** The rows of the table in docs/security.md: the open ports without limits, with `membersOnly`, and with both keys. */
const OPEN = {
  member: [BOTH, BOTH, BOTH],
  root: [BOTH, [2379], [2379]],
  application: [BOTH, [2379], [2379]],
  "listed name": [BOTH, [2379], [2379]],
  "other program": [BOTH, [2379], []],
  "trusted CA": [BOTH, [2379], []],
  "member's name from a trusted CA": [BOTH, BOTH, BOTH],
  "other CA": [[], [], []],
  none: [[], [], []],
};

const LIMITS = [{ peer: { membersOnly: false } }, {}, { client: { allowedNames: ["web.example.org"] } }];

describeWithEtcd("whom a member admits", () => {
  const [trusted, other] = [new TestAuthority("trusted"), new TestAuthority("other")];
  afterAll(() => {
    for (const each of [trusted, other]) each.remove();
  });

  describe.each(RELEASES)("%s", (binary) => {
    test.each([0, 1, 2])("with %i limits", async (limits) => {
      const tls = { issuerRef: { name: "ca" }, clients: [{ name: "orders" }], ...LIMITS[limits] };
      const { spec } = parseSpec({ name: "db", namespace: "orders", replicas: 1, tls });
      const members = new RenderedMembers(spec, [ADDRESS], binary);
      const { authority } = members;
      members.trustFile = `${authority.caFile}.both`;
      writeFileSync(members.trustFile, authority.ca + trusted.ca);
      // With the address from which this test connects: etcd's own check of a peer's address must not be what refuses.
      const issue = (ca, name, names) => ca.issue(name, ["IP:127.0.0.1", ...names.map((each) => `DNS:${each}`)]);
      const namesOf = (alias) => certificateOf(spec.tls, alias).dnsNames;
      const leaves = {
        member: issue(authority, "db-pods", namesOf("peer")),
        root: issue(authority, "root", namesOf("client")),
        application: issue(authority, "orders", namesOf("client-orders")),
        "listed name": issue(authority, "web", ["web.example.org"]),
        "other program": issue(authority, "some-web-app", []),
        "trusted CA": issue(trusted, "db-pods", []),
        "member's name from a trusted CA": issue(trusted, "named", namesOf("peer")),
        "other CA": issue(other, "db-pods", namesOf("peer")),
        none: {},
      };
      const status = ({ certificate: cert, key }, port, method = "GET", path = "/version") =>
        new Promise((resolve) => {
          const options = { host: ADDRESS, port, method, path, cert, key, ca: authority.ca, agent: false };
          request({ ...options, servername: memberHost(spec, 0) }, (answer) => resolve(answer.resume().statusCode))
            .on("error", () => resolve("refused"))
            .end(method === "POST" ? "{}" : undefined);
        });
      try {
        members.start(TLS);
        await eventually(async () => expect(await status(leaves.member, 2379)).toBe(200));
        for (const [who, leaf] of Object.entries(leaves)) {
          const statuses = await Promise.all(BOTH.map((port) => status(leaf, port)));
          expect([who, BOTH.filter((_, index) => statuses[index] === 200)]).toEqual([who, OPEN[who][limits]]);
        }
        const gateway = await status(leaves.root, 2379, "POST", "/v3/maintenance/status");
        expect(gateway).toBe(limits === 2 ? 503 : 200);
      } finally {
        await members.remove();
      }
    });
  });
});
