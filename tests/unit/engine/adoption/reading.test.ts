import { parseHosts } from "../../../../config";
import { readRunning } from "../../../../engine/adapters/hosts/adoption";
import { adoptedDropIn, adoptionNotes, serviceProblems, withConfigFile } from "../../../../engine/adoption";
import { ADDRESSES, installed, preview, usualFlags } from "./installed";

/** What the script prints on a host. */
function printed(args: string[], { environment = [], program = "/usr/local/bin/etcd" } = {}) {
  const words = (all: string[]) => Buffer.from(all.map((word) => `${word}\0`).join("")).toString("base64");
  const sections = {
    command: words([program, ...args]),
    environment: words(["PATH=/usr/bin", "LANG=C.UTF-8", ...environment]),
    program,
    version: "etcd Version: 3.7.5\nGit SHA: 0",
    folder: "/",
  };
  return Object.entries(sections)
    .map(([name, body]) => `pulumi-etcd-section ${name}\n${body}\n`)
    .join("");
}

test("the flags of the command line and of the environment are read, and the command line wins", () => {
  const environment = [
    "ETCD_NAME=other",
    "ETCD_SNAPSHOT_COUNT=5000",
    "GOGC=50",
    "NOTE=one\ntwo=2",
    "ETCD_ROOT_PASSWORD=x",
  ];
  const args = ["--name", "one", "--quota-backend-bytes", "-1", "-debug", "--log-outputs=stderr,etcd.log"];
  const found = readRunning(printed(args, { environment }))!;
  expect(found.flags).toEqual({
    name: "one",
    "data-dir": "/one.etcd",
    "snapshot-count": "5000",
    "quota-backend-bytes": "-1",
    "log-outputs": "stderr,/etcd.log",
    debug: "true",
  });
  expect(found.variables).toEqual({
    PATH: "/usr/bin",
    LANG: "C.UTF-8",
    GOGC: "50",
    NOTE: "one\ntwo=2",
    ETCD_ROOT_PASSWORD: "x",
  });
});

test("a member of this program, and a service that is no etcd, are not found", () => {
  expect(readRunning(printed([], { environment: ["PULUMI_ETCD_TEMPLATE_HASH=abc"] }))).toBeUndefined();
  expect(readRunning(printed([], { program: "/usr/bin/podman" }))).toBeUndefined();
});

describe("the configured service", () => {
  const { spec } = parseHosts({ hosts: ADDRESSES.slice(0, 2).map((address, i) => ({ name: `node${i}`, address })) });
  const on = (...services: string[]) => ({ isOwn: false, services });

  test("must run on every host that an interrupted adoption has not finished", () => {
    const rules = serviceProblems(spec, [{ isOwn: true }, { isOwn: false }]).map(({ rule }) => rule);
    expect(rules).toEqual(["node1 runs no etcd as the service etcd"]);
  });

  test("may run a container, which is named with the way out", () => {
    const [{ rule, fix }] = serviceProblems(spec, [{ isOwn: false, other: "/usr/bin/docker" }, { isOwn: true }]);
    expect(`${rule}. ${fix}`).toMatch(/runs \/usr\/bin\/docker instead of etcd. .* restore a snapshot/);
  });

  test("goes into the block only if all hosts run etcd under one other name", () => {
    expect(serviceProblems(spec, [on("kv"), on("kv")])).toMatchObject([{ edits: [[["service"], "kv"]] }]);
    for (const found of [
      [on("a"), on("b")],
      [on("a", "b"), on("a", "b")],
      [on("etcd@x"), on("etcd@x")],
    ])
      expect(serviceProblems(spec, found).map(({ edits, fix }) => edits ?? /rename the unit/.test(fix))).toEqual([
        true,
        true,
      ]);
  });
});

describe("the settings of a unit, and of a drop-in that starts etcd", () => {
  const etcd = installed(0, "http", {
    unit: "[Unit]\nAfter=network.target data.mount\n[Service]\n# Nice=1 \\\nNice=-5\nLimitNOFILE=40000\nExecStartPre=/unlock hunter2\nReadOnlyPaths=/srv\nSetCredential=a:hunter2\n",
    dropIns: {
      "/etc/systemd/system/etcd.service.d/override.conf":
        "[Service]\r\nExecStart=\r\nExecStart=/usr/local/bin/etcd\r\nMemoryMax=2G\r\nRestart=always\r\nReadOnlyPaths=\r\n",
    },
    environment: [
      "HTTPS_PROXY=http://user:hunter2@proxy",
      "ETCD_ROOT_PASSWORD=hunter2",
      "KEY=a\nhunter2=",
      "ETCD_NEWER_FLAG=hunter2",
    ],
    found: { group: "ssl-cert" },
  });

  test("stay in a drop-in", () => {
    expect(adoptedDropIn(etcd, "etcd")!.split("\n").slice(1)).toEqual([
      "[Unit]",
      "After=network.target data.mount",
      "[Service]",
      "Nice=-5",
      "SetCredential=a:hunter2",
      "MemoryMax=2G",
      "Restart=always",
      "SupplementaryGroups=ssl-cert",
    ]);
  });

  test("or must be accepted by name, and no value is printed", () => {
    const first = preview([etcd]).pasted();
    const acceptChanges = first.texts.map((text) => /add "(.*)" to acceptChanges/.exec(text)![1]);
    expect(acceptChanges).toEqual(["newer-flag", "HTTPS_PROXY", "ETCD_ROOT_PASSWORD", "KEY", "ExecStartPre"]);
    const { problems, accepted, spec } = first.pasted({ acceptChanges });
    expect([problems.length, accepted.length]).toEqual([0, 5]);
    const notes = adoptionNotes(spec, [{ isOwn: false, etcd }]);
    expect(JSON.stringify([first.problems, accepted, notes])).not.toContain("hunter2");
  });
});

describe("a config file", () => {
  const running = readRunning(printed(["--config-file", "etcd.yml", "--name=ignored"]))!;

  test("takes the place of all flags, and is read as etcd reads it", () => {
    const text = [
      "\uFEFFname: 'one'",
      "data-dir:",
      "wal-dir:",
      "quota-backend-bytes: 9007199254740993",
      "grpc-keepalive-timeout: 30000000000",
      "strict-reconfig-check: no",
      "cert-file: /ignored/at/the/top",
      "unknown: 1",
      "log-outputs: [stderr, /var/log/etcd.log]",
      "client-transport-security: {cert-file: pki/a.crt, client-cert-auth: true}",
      "peer-transport-security: {allowed-cn: [a, b], auto-tls: false}",
    ];
    expect(withConfigFile(running, text.join("\r\n")).flags).toEqual({
      "config-file": "/etcd.yml",
      name: "one",
      "data-dir": "/one.etcd",
      "quota-backend-bytes": "9007199254740993",
      "grpc-keepalive-timeout": "30s",
      "strict-reconfig-check": "false",
      "log-outputs": "stderr,/var/log/etcd.log",
      "cert-file": "/pki/a.crt",
      "client-cert-auth": "true",
      "peer-cert-allowed-cn": "a,b",
      "peer-auto-tls": "false",
    });
  });

  /** A member with TLS and these keys in its file. */
  function withKeys(top: object, client: object = {}) {
    const member = installed(0, "https");
    const security = {
      "cert-file": "/pki/member.pem",
      "key-file": "/pki/member-key.pem",
      "trusted-ca-file": "/pki/ca.pem",
      "client-cert-auth": true,
    };
    const sections = { "client-transport-security": { ...security, ...client }, "peer-transport-security": security };
    const text = JSON.stringify({ ...usualFlags(0, "https"), ...sections, ...top });
    return [withConfigFile({ ...member, flags: { "config-file": "/etcd.yml" } }, text)];
  }
  const issuing = (members, more = {}) => preview(members, { tls: {}, ...more }, { hasCaKey: true }).pasted();

  test.each([
    ["newer-setting", { "newer-setting": "hunter2" }, {}],
    ["enable-newer", { "enable-newer": false }, {}],
    ["newer-key-file", { "newer-key-file": "/hunter2" }, {}],
    ["clienttlsinfo", { ClientTLSInfo: { CRLFile: "/hunter2" } }, {}],
    ["client-transport-security.name", {}, { name: "hunter2" }],
  ])("has %s, which stops the adoption until it is accepted", (name, top, client) => {
    const { texts } = issuing(withKeys(top, client));
    expect(texts).toEqual([expect.stringContaining(`has ${name} in /etcd.yml, and would lose it`)]);
    expect(texts[0]).toContain(`add "${name}" to acceptChanges`);
    expect(texts[0]).not.toContain("hunter2");
    expect(issuing(withKeys(top, client), { acceptChanges: [name] }).texts).toEqual([]);
  });

  test("may have empty keys, and those of the sample file for proxies and discovery", () => {
    const unused = { newer: null, other: "", proxy: "off", "proxy-failure-wait": 5000, "discovery-fallback": "proxy" };
    expect(issuing(withKeys(unused, { "allowed-cn": [] })).texts).toEqual([]);
  });

  test("never loses the names that the client port admits", () => {
    const acceptChanges = ["client-transport-security.allowed-cn", "client-cert-allowed-hostname"];
    const { texts } = issuing(withKeys({}, { "allowed-cn": ["app"] }), { acceptChanges });
    expect(texts).toEqual([expect.stringMatching(/allowed-cn in .* replace the key with allowed-hostname/)]);
    const advised = issuing(withKeys({}, { "allowed-hostname": ["app.example.org"] }), { acceptChanges });
    expect(advised.texts).toEqual([]);
    expect(advised.spec.extraArgs["client-cert-allowed-hostname"]).toBe("app.example.org");
  });

  test.each(["", "name: [one"])("that is gone or damaged is refused: %j", (text) => {
    const { texts } = preview([{ ...installed(0, "http"), ...withConfigFile(running, text) }]);
    expect(texts).toEqual([expect.stringMatching(/Restore the file with which etcd was started$/)]);
  });
});
