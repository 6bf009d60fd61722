import * as fc from "fast-check";
import { finalStage, hostFlags } from "../../../../manifests";
import { TestAuthority } from "../../../integration/adapters/etcd/tls-material";
import { ADDRESSES, installed, preview, type Setup, usualFlags } from "./installed";

const [IP] = ADDRESSES;
const client = { allowedNames: "any" };
const TLS = { tls: { client } };
const one = (setup: Setup, program: object = TLS) => preview([installed(0, "https", setup)], program);
const three = (setupOf: (ordinal: number) => Setup, program: object = {}, scheme = "http") =>
  preview(
    ADDRESSES.map((_, ordinal) => installed(ordinal, scheme, setupOf(ordinal))),
    program,
  );
const listening = (urls: string): Setup => ({ flags: { "listen-client-urls": urls } });

test.each<[string, Setup, object]>([
  ["nothing else", {}, {}],
  ["a setting in extraArgs", { flags: { "quota-backend-bytes": "2" } }, { extraArgs: { "quota-backend-bytes": "1" } }],
  ["a setting in settings", { flags: { "quota-backend-bytes": "8589934592" } }, { settings: { quota: "8Gi" } }],
  [
    "a retention that the program names",
    { flags: { "auto-compaction-retention": "0" } },
    { settings: { autoCompaction: { retention: "1h" } } },
  ],
  ["a variable in extraEnv", { environment: ["GOGC=50"] }, { extraEnv: [{ name: "GOGC", value: "50" }] }],
  ["every address", {}, { hosts: [{ name: "node0", address: IP, listenAddress: "0.0.0.0" }] }],
  [
    "another address for clients",
    {},
    { hosts: [{ name: "node0", address: IP, clientAddress: "192.168.0.1", clientListenAddresses: ["0.0.0.0"] }] },
  ],
  ["plaintext that the program allows", {}, { tls: { client: { ...client, alsoPlaintext: true } } }],
  ["another user that the program names", { user: "root" }, { user: "etcd" }],
  [
    "variables that the release ignores",
    { environment: ["ETCD_PROXY=off", "ETCD_ENABLE_V2=true", "ETCD_VERSION=1"] },
    {},
  ],
  ["etcd's defaults", { flags: { "max-wals": "5", "pre-vote": "True", "grpc-keepalive-interval": "2h0m0s" } }, {}],
  ["Go's default", { environment: ["GOMAXPROCS=4"] }, {}],
  ["a link to the data", { flags: { "data-dir": "/data" }, found: { realPaths: { "/var/lib/etcd": "/data" } } }, {}],
])("a member is adopted as it is with %s", (_, setup, program) => {
  expect(one(setup, { ...TLS, ...program }).texts).toEqual([]);
});

test.each<[string, Setup, object, object]>([
  ["its name", { flags: { name: "Etcd_1" } }, {}, { hosts: [{ name: "Etcd_1" }] }],
  ["its data directory", { flags: { "data-dir": "/srv/etcd" } }, {}, { dataDir: "/srv/etcd" }],
  [
    "its binary",
    { program: "/usr/bin/etcd", found: { realPaths: { "/usr/local/bin/etcd": "/old" } } },
    {},
    { binary: { path: "/usr/bin/etcd" } },
  ],
  ["its release", { version: "3.5.37" }, {}, { version: "3.5.37" }],
  ["its user", { user: "kv" }, {}, { user: "kv" }],
  [
    "a flag",
    { flags: { "initial-election-tick-advance": "false" } },
    {},
    { extraArgs: { "initial-election-tick-advance": "false" } },
  ],
  ["a TLS flag", { flags: { "tls-min-version": "TLS1.3" } }, {}, { tls: { minVersion: "TLS1.3" } }],
  ["a variable", { environment: ["GOMAXPROCS=2"] }, {}, { extraEnv: [{ name: "GOMAXPROCS", value: "2" }] }],
  [
    "its history",
    { flags: { "auto-compaction-retention": "0" } },
    {},
    { settings: { autoCompaction: { retention: "0" } } },
  ],
  [
    "its retention",
    { flags: { "auto-compaction-retention": "8" } },
    {},
    { settings: { autoCompaction: { retention: "8" } } },
  ],
  [
    "a gate beside the program's",
    { flags: { "feature-gates": "LeaseCheckpoint=true" } },
    { settings: { corruptionCheck: { initial: true } } },
    { extraArgs: { "feature-gates": "LeaseCheckpoint=true" } },
  ],
  ["TLS", {}, { tls: null }, { tls: {} }],
  [
    "common names that are no users",
    { flags: { "client-cert-auth": "false" } },
    {},
    { tls: { client: { auth: "verify" } } },
  ],
  ["every certificate of a supplied CA", {}, { tls: {} }, TLS],
  [
    "the peers of a supplied CA",
    {},
    { tls: { client: { allowedNames: [] } } },
    { tls: { peer: { membersOnly: false } } },
  ],
  ["required certificates", {}, { tls: { client: { auth: "none" } } }, { tls: { client: { auth: "required" } } }],
  [
    "clients without certificates",
    { flags: { "client-cert-auth": "false", "trusted-ca-file": "" } },
    {},
    { tls: { client: { auth: "none" } } },
  ],
  [
    "local plaintext",
    listening(`https://${IP}:2379,http://127.0.0.1:2379`),
    {},
    { tls: { client: { plaintextOnLoopback: true } } },
  ],
  [
    "all addresses, only for clients",
    listening("https://0.0.0.0:2379"),
    {},
    { hosts: [{ clientListenAddresses: ["0.0.0.0"] }] },
  ],
  [
    "two addresses",
    listening(`https://${IP}:2379,https://[::1]:2379`),
    {},
    { hosts: [{ clientListenAddresses: [IP, "::1"] }] },
  ],
  [
    "a closed peer port",
    { flags: { "listen-peer-urls": "https://localhost:2380" } },
    {},
    { hosts: [{ listenAddress: "127.0.0.1", clientListenAddresses: [IP] }] },
  ],
  [
    "the DNS name for clients",
    { flags: { "advertise-client-urls": "https://db.example.org:2379" } },
    {},
    { hosts: [{ clientAddress: "db.example.org", clientListenAddresses: [IP] }] },
  ],
])("one block keeps %s", (_, setup, program, expected) => {
  const first = one(setup, { ...TLS, ...program });
  expect(first.edits).not.toEqual([]);
  expect(first.next).toMatchObject(expected);
  expect(first.pasted().texts).toEqual([]);
});

test("one block keeps a private network for the peers, and the address for SSH", () => {
  const first = three((i) => ({
    flags: { "listen-peer-urls": `http://10.1.0.${i}:2380`, "initial-advertise-peer-urls": `http://10.1.0.${i}:2380` },
  }));
  expect(first.next.hosts[1]).toEqual({
    name: "node1",
    address: "10.1.0.1",
    clientAddress: ADDRESSES[1],
    ssh: { host: ADDRESSES[1] },
  });
  expect(first.pasted().texts).toEqual([]);
});

test("the member list overrides a peer URL in the flags", () => {
  const members = ADDRESSES.map((_, i) => ({ name: `node${i}`, peerUrls: [`http://peer-${i}:2380`] }));
  const { next } = preview(
    ADDRESSES.map((_, i) => installed(i, "http")),
    {},
    { members },
  );
  expect(next.hosts[2]).toMatchObject({ address: "peer-2", listenAddress: ADDRESSES[2], clientAddress: ADDRESSES[2] });
});

test.each<[string, Setup, object?]>([
  ["listen-client-urls", listening(`https://${IP}:2379,https://${IP}:4001`)],
  ["advertise-client-urls", { flags: { "advertise-client-urls": `https://${IP}:2379,https://db.example.org:2379` } }],
  ["advertise-client-urls", { flags: { "advertise-client-urls": "https://0.0.0.0:2379" } }],
  ["listen-peer-urls", { flags: { "listen-peer-urls": `https://${IP}:2380,https://10.9.0.1:2380` } }],
  ["listen-metrics-urls", { flags: { "listen-metrics-urls": "http://0.0.0.0:2381" } }],
  ["force-new-cluster", { flags: { "force-new-cluster": "true" } }],
  ["ETCD_UNSUPPORTED_ARCH", { environment: ["ETCD_UNSUPPORTED_ARCH=arm"] }],
  ["dataDir-owner", { user: "root", found: { dataOwner: "root", otherData: ["ssl"] } }, { user: "etcd" }],
  ["config-file", { found: { hasNewerConfig: true } }],
])("no block accepts a change of %s", (name, setup, program = {}) => {
  const first = one(setup, { ...TLS, ...program });
  expect(first.texts).toEqual([expect.stringContaining(`add "${name}" to acceptChanges`)]);
  expect(first.edits).toEqual([]);
  expect(first.pasted({ acceptChanges: ["other"] })).toMatchObject({ texts: first.texts, unused: ["other"] });
  expect(first.pasted({ acceptChanges: [name] })).toMatchObject({ texts: [], accepted: [expect.any(String)] });
});

test("plaintext on one address is not opened on another", () => {
  const { pasted } = one(listening(`https://${IP}:2379,http://10.9.0.1:2379`));
  expect(pasted().texts.join()).toContain(`also serves clients at http://${IP}:2379`);
});

test.each<[string, Setup, string]>([
  ["wal-dir", { flags: { "wal-dir": "/fast" } }, "move the directory to /var/lib/etcd/member/wal"],
  ["listen-peer-urls", { flags: { "listen-peer-urls": "http://0.0.0.0:2382" } }, "etcdctl member update"],
  ["listen-client-urls", listening("http://0.0.0.0:4001"), "add URLs with port 2379"],
  ["force-new-cluster", { flags: { "force-new-cluster": "true" } }, "remove the flag"],
  ["dataDir", { flags: { "data-dir": "/srv/key value" } }, "ln -s DIRECTORY"],
  ["name", { flags: { name: "default" } }, "rename the member"],
])("accepting %s does not help, but the refusal has a remedy", (name, setup, remedy) => {
  const { texts } = three(() => setup, { acceptChanges: [name] }).pasted();
  expect(texts.length).toBeGreaterThan(0);
  for (const text of texts) expect(text).toMatch(new RegExp(`No block can fix this.*${remedy}`));
});

test.each<[string, Setup, string]>([
  ["a flag", { flags: { "quota-backend-bytes": "8000000000" } }, "node0: 0, node1: 0, node2: 8000000000"],
  ["a variable", { environment: ["GOGC=50"] }, "node1: none, node2: 50"],
  ["the binary", { program: "/usr/bin/etcd" }, "node1: /usr/local/bin/etcd, node2: /usr/bin/etcd"],
  ["the data directory", { flags: { "data-dir": "/data" } }, "node2: /data"],
  ["the user", { user: "root" }, "node1: etcd, node2: root"],
  ["the release", { version: "3.6.18" }, "node1: 3.7, node2: 3.6"],
])("no block gives all hosts %s of one", (_, setup, values) => {
  const { edits, texts } = three((ordinal) => (ordinal === 2 ? setup : {}));
  expect(edits).toEqual([]);
  expect(texts).toEqual([expect.stringContaining(values)]);
});

describe("the CAs", () => {
  const [own, other, peers] = ["own", "other", "peers"].map((name) => new TestAuthority(name));
  const leaf = own.issue("member", []).certificate;
  afterAll(() => {
    for (const each of [own, other, peers]) each.remove();
  });
  const trusting = (bundle: string, more: object = {}, flags = {}) =>
    installed(0, "https", {
      flags,
      found: { certificates: { "/pki/ca.pem": bundle, "/pki/member.pem": leaf, ...more } },
    });
  const withKey = (ca: string) => ({ ca, hasCaKey: true });
  const nameIn = (texts: string[]) => /add "(ca-\w+)" to acceptChanges/.exec(texts.join())![1];

  test("stay without a word if the program has them all", () => {
    expect(preview([trusting(own.ca + other.ca)], TLS, withKey(other.ca + own.ca)).texts).toEqual([]);
  });

  test("get no addition that nobody has named", () => {
    const first = preview([trusting(own.ca)], TLS, withKey(own.ca + other.ca));
    expect(first.texts).toEqual([expect.stringContaining("every client with a certificate below the CA CN=other")]);
    expect(first.pasted({ acceptChanges: [nameIn(first.texts)] }).texts).toEqual([]);
    expect(first.pasted({ tls: { client, trustedCAs: [{ pem: other.ca }] } }).texts).toEqual([]);
  });

  test.each([
    [TLS, withKey(own.ca)],
    [{ tls: { ca: {} } }, {}],
  ])("keep a CA that only clients use: %j", (program, given) => {
    const first = preview([trusting(own.ca + other.ca)], program, given);
    expect(first.next.tls.trustedCAs).toEqual([{ pem: other.ca }]);
    expect(first.pasted().texts).toEqual([]);
  });

  test("get no addition on the peer port either, if clients need no certificate", () => {
    const member = trusting(own.ca, {}, { "trusted-ca-file": "", "client-cert-auth": "false" });
    expect(preview([member], TLS, withKey(own.ca + other.ca)).pasted().texts).toEqual([
      expect.stringContaining("its peer port does not trust"),
    ]);
  });

  test("are not replaced by the key of another CA without a pause", () => {
    expect(preview([trusting(own.ca)], TLS, withKey(other.ca)).next.tls).toEqual({ client, pauseCAChange: true });
  });

  test("of one host are not given to all", () => {
    const members = [0, 1, 2].map((i) => ({
      ...trusting(i === 2 ? own.ca + other.ca : own.ca),
      flags: usualFlags(i, "https"),
    }));
    const { edits, texts } = preview(members, TLS, withKey(own.ca));
    expect(edits).toEqual([]);
    expect(texts).toEqual(
      ["node1: not trusted, node2: trusted", "node0 would admit", "node1 would admit"].map((text) =>
        expect.stringContaining(text),
      ),
    );
  });

  test("of the peers need a name even if the update drops them, and a flag that admits peers by name stays", () => {
    const flags = { "peer-trusted-ca-file": "/pki/peers.pem", "peer-cert-allowed-cn": "peer" };
    const { next, texts } = preview(
      [trusting(own.ca, { "/pki/peers.pem": peers.ca }, flags)],
      TLS,
      withKey(own.ca),
    ).pasted();
    expect([next.tls, next.extraArgs]).toEqual([
      { client, certificates: [{ alias: "peer", commonName: "peer" }] },
      { "peer-cert-allowed-cn": "peer" },
    ]);
    expect(texts).toEqual([expect.stringContaining("CN=peers")]);
  });

  test("of the peers reach the client port only by name, and those of the clients never reach the peer port", () => {
    const member = trusting(own.ca, { "/pki/peers.pem": peers.ca }, { "peer-trusted-ca-file": "/pki/peers.pem" });
    const second = preview([member], { tls: { ca: {}, pauseCAChange: true } }).pasted();
    expect(second.next.tls.peer).toEqual({ membersOnly: true });
    expect(second.texts).toEqual([expect.stringContaining("CN=peers")]);
    expect(second.pasted({ acceptChanges: [nameIn(second.texts)] }).texts).toEqual([]);
  });
});

test("after one block, any members are refused without another, or keep their flags and their addresses", async () => {
  const urls = (scheme: string, port: number) =>
    fc
      .uniqueArray(fc.constantFrom("IP", "10.1.0.N", "127.0.0.1"), { minLength: 1 })
      .map((hosts) => hosts.map((host) => `${scheme}://${host}:${port}`).join());
  const anyOf = (scheme: string, port: number, ...hosts: string[]) =>
    fc.constantFrom(...hosts.map((host) => `${scheme}://${host}:${port}`));
  const flagsOf = (scheme: string) =>
    fc.record(
      {
        name: fc.constantFrom("etcd_N", "etcd-IP", "Member N"),
        "listen-client-urls": fc.oneof(urls(scheme, 2379), anyOf(scheme, 2379, "0.0.0.0")),
        "advertise-client-urls": anyOf(scheme, 2379, "IP", "10.1.0.N", "db-N.example.org"),
        "listen-peer-urls": anyOf(scheme, 2380, "IP", "10.1.0.N", "0.0.0.0"),
        "initial-advertise-peer-urls": anyOf(scheme, 2380, "IP", "10.1.0.N", "db-N.example.org"),
        "data-dir": fc.constantFrom("/data", "/data/N"),
        "max-txn-ops": fc.constantFrom("256", "256", "25N"),
        "auto-compaction-retention": fc.constantFrom("0", "8", "30m"),
        "log-level": fc.constant("warn"),
      },
      { requiredKeys: [] },
    );
  const installations = fc
    .constantFrom("http", "https")
    .chain((scheme) => fc.tuple(fc.constant(scheme), flagsOf(scheme)));
  let adopted = 0;
  const property = fc.property(installations, ([scheme, flags]) => {
    const on = (i: number) =>
      JSON.parse(JSON.stringify(flags).replaceAll("IP", ADDRESSES[i]).replaceAll("N", String(i)));
    const { edits, texts, spec } = three((i) => ({ flags: on(i) }), {}, scheme).pasted();
    expect(edits).toEqual([]);
    if (texts.length > 0) return;
    adopted += 1;
    const outside = (value = "") =>
      value
        .split(",")
        .filter((each) => !each.includes("127.0.0.1"))
        .sort();
    for (const i of ADDRESSES.keys()) {
      const after = {
        "auto-compaction-retention": "0",
        ...hostFlags(spec, i, { stage: finalStage(spec), trustRevision: undefined }),
      };
      const before = { ...usualFlags(i, scheme), ...on(i) };
      for (const flag of Object.keys(before).filter((each) => !/-file$|token$/.test(each)))
        expect([flag, outside(after[flag])]).toEqual([flag, outside(before[flag])]);
    }
  });
  await fc.assert(property, { seed: 20_270, numRuns: 150 });
  expect(adopted).toBeGreaterThan(50);
});

test("members without TLS keep serving plaintext if the program adds TLS", () => {
  expect(three(() => ({}), TLS).texts).toEqual([expect.stringMatching(/alsoPlaintext.*serves? clients without TLS/)]);
  expect(three(() => ({}), { tls: { client: { ...client, alsoPlaintext: true } } }).texts).toEqual([]);
});
