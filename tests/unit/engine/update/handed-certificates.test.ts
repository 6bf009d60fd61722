import { hostSans, parseHosts } from "../../../../config";
import type { HostsPorts } from "../../../../engine/ports";
import { carryOutHosts, previewHosts } from "../../../../engine/update";
import { Authority, type IssueOptions } from "../../../simulation/world/pki";

const members = [{ name: "etcd-0", address: "10.0.0.10" }];
const hosts = members.map((member) => ({ ...member, ssh: { user: "root" } }));
const { spec } = parseHosts({ hosts, tls: {} }, ["server"]);
const names = hostSans({ members: members.map((member) => ({ ...member, listenAddress: member.address })) });

async function accepted(): Promise<never> {
  throw new Error("the certificates were accepted");
}

/** No host may be asked before the certificates are checked. */
const ports = {
  clock: {
    now: () => Date.parse("2030-01-01"),
    machine: () => Date.parse("2030-01-01"),
    monotonic: () => 0,
    sleep: async () => {},
  },
  report: { step: () => {} },
  members: { ping: accepted, workload: accepted },
  hosts: { occupied: accepted, adoption: accepted },
} as unknown as HostsPorts;

async function verdicts(ca: Authority, leaf: IssueOptions = {}, wanted = spec): Promise<string[]> {
  const server = ca.issue("kubernetes", { names, encoding: "PKCS8", ...leaf });
  const request = { spec: wanted, owner: "o/p/s", ca: ca.certificate, leaves: { server } };
  const messageOf = (result: Promise<unknown>) =>
    result.then(
      () => "nothing",
      (error: Error) => error.message,
    );
  return [await messageOf(previewHosts(ports, request)), await messageOf(carryOutHosts(ports, request))];
}

test("a valid CA is accepted, in preview and in the update", async () => {
  for (const verdict of await verdicts(Authority.root("ca"))) expect(verdict).toBe("the certificates were accepted");
});

test("a key that does not fit the chosen cipher suites of TLS 1.2 is refused", async () => {
  const tls = { cipherSuites: ["TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"] };
  const bound = parseHosts({ hosts, tls, extraArgs: { "tls-max-version": "TLS1.2" } }, ["server"]).spec;
  for (const verdict of await verdicts(Authority.root("ca"), {}, bound)) expect(verdict).toMatch(/has a key of ECDSA/);
});

test.each<[string, IssueOptions, IssueOptions, RegExp]>([
  ["an expired CA", { notAfter: new Date("2029-01-01") }, {}, /has an invalid chain: CN=ca .* exp/],
  ["a CA certificate without CA:TRUE", { intermediate: false }, {}, /has an invalid chain: CN=ca .* is not a CA/],
  [
    "a shared certificate without client auth",
    {},
    { usages: ["serverAuth"] },
    /lacks the extended key usage client auth/,
  ],
])("%s is refused, in preview and in the update, before a host is asked", async (_, root, leaf, why) => {
  for (const verdict of await verdicts(Authority.root("ca", root), leaf)) expect(verdict).toMatch(why);
});
