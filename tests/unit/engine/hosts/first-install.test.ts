import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { parseHosts } from "../../../../config";
import { foreignFileProblems } from "../../../../engine/adapters/hosts/foreign-files";
import { Cluster } from "../../../../engine/cluster";
import { installMembers, installPlan } from "../../../../engine/hosts/install";
import { readPresence } from "../../../../engine/hosts/presence";
import { Failure } from "../../../../engine/ports";
import { bootstrapText, closedBootstrap, openBootstrap } from "../../../../manifests";

const hosts = [0, 1, 2].map((ordinal) => ({ name: `db-${ordinal}`, address: `10.0.0.${ordinal + 1}` }));
const specOf = (config = {}) => parseHosts({ name: "db", hosts, ...config }, []).spec;
const withLast = (fields) => ({ hosts: [hosts[0], hosts[1], { ...hosts[2], ...fields }] });
const owner = "organization/etcd/test 1234";
const UNFORMED = { applied: 3, revision: 1, leads: false };

/** The hosts after a first update with this config has failed. */
function installed(config, fields = {}) {
  const tried = specOf(config);
  const { members, dataDir, configDir, service } = tried.hosts;
  return members.map(({ name: member, address }, ordinal) => ({
    name: `db-${ordinal}`,
    ...{ isInstalled: true, hasTemplate: true, owner, copies: [] },
    ...{ hasData: !config.dataDir, hasDataElsewhere: Boolean(config.dataDir) },
    bootstrap: bootstrapText(openBootstrap(tried, "plain")),
    place: { name: tried.name, member, address, dataDir, configDir, service },
    ...fields,
  }));
}

function presence(facts, publicStatus = UNFORMED, spec = specOf()) {
  const ports = {
    hosts: { survey: async () => facts },
    ledger: { read: async () => ({}) },
    members: { pods: async () => facts.map(({ name }, ordinal) => ({ name, ordinal, annotations: {} })) },
    etcd: {
      publicStatus: async ({ pod }) =>
        pod === "db-1" ? (publicStatus ?? Promise.reject(new Failure("no-answer", "no answer"))) : UNFORMED,
    },
  };
  return readPresence(ports, { spec, owner }, undefined);
}

const refusal = (...args) => presence(...args).then(JSON.stringify, ({ message }) => message);

describe.each([
  ["name", { name: "bd" }],
  ["dataDir", { dataDir: "/var/lib/ectd" }],
  ["address", withLast({ address: "10.0.9.3" })],
  ["host name", withLast({ name: "bd-2" })],
])("a first install with a wrong %s", (_, wrong) => {
  test("starts over if its members show that they never had a leader", async () => {
    expect(installPlan(await presence(installed(wrong)))).toEqual([
      { kind: "start-over", stops: true },
      ...hosts.map(({ name }) => ({ kind: "install", member: name, hasData: false })),
    ]);
  });

  test("is installed again if no member has started", async () => {
    const found = await presence(installed(wrong, { hasData: false, hasDataElsewhere: false }), null);
    expect(found.start).toBe("bootstrap");
  });

  test.each([[null], [{ ...UNFORMED, applied: 4 }]])("is refused if a member reports %j", async (publicStatus) => {
    expect(await refusal(installed(wrong), publicStatus)).toMatch(
      /nothing proves that db-1 never held a write.*as root on/,
    );
  });

  test("gets no advice to start over once it has run", async () => {
    const message = await refusal(installed(wrong, { bootstrap: bootstrapText(closedBootstrap(specOf(wrong))) }));
    expect(message).toContain("Set it to what the hosts have");
    expect(message).not.toContain("as root");
  });
});

test("an unchanged config leaves the members alone", async () => {
  expect(await presence(installed({}))).toMatchObject({ start: "continue" });
});

test("a cluster that is to be restored does not start over empty", async () => {
  const backup = { schedule: "@daily", directory: "/backups", restore: { snapshot: "db-20260101T030000Z.db" } };
  expect(await refusal(installed({ name: "bd" }), UNFORMED, specOf({ backup }))).toContain("as root on");
});

test("the members stop, and their data is set aside, before any starts again", async () => {
  const calls = [];
  const record = (name) => async (_names, keeps) => void calls.push(name === "wipe" ? [name, keeps] : name);
  const port = new Proxy(
    { pods: async () => [], survey: async () => [], dependents: async () => [] },
    { get: (reads, name) => reads[name] ?? record(name) },
  );
  const cluster = new Cluster({ hosts: port, members: port, clock: { monotonic: () => 0 } }, specOf());
  await installMembers(cluster, port, await presence(installed({ name: "bd" })), { owner, writeTls: async () => {} });
  expect([...calls.slice(0, 2), calls.at(-1)]).toEqual(["retire", ["wipe", true], "start"]);
});

test("a corrected data folder must not have the files of others", () => {
  const state = { data: ["pg_wal"], installed: {}, kept: "", foreignFiles: [], place: { dataDir: "/var/lib/ectd" } };
  expect(foreignFileProblems("db-0", state, specOf().hosts, false)).toMatchObject([{ path: "etcd:dataDir" }]);
});

test("the printed command removes the previous unit and files, and keeps the data", async () => {
  const root = mkdtempSync(`${tmpdir()}/first-install-`);
  try {
    for (const folder of ["bin", "units", "conf/pulumi-etcd", "conf/tls", "data/member/wal"])
      mkdirSync(`${root}/${folder}`, { recursive: true });
    for (const file of ["units/ectd.service", "conf/other"]) writeFileSync(`${root}/${file}`, "");
    writeFileSync(`${root}/bin/systemctl`, '#!/bin/sh\necho "$@"', { mode: 0o755 });
    const place = { service: "ectd", configDir: `${root}/conf`, dataDir: `${root}/data` };
    const [, command] = /`(.*)` as root on db-0, db-1, db-2/.exec(await refusal(installed({}, { place })));
    // `mv -T` is GNU's, as on the hosts.
    const script = command.replaceAll("/etc/systemd/system", `${root}/units`).replace("mv -T", "mv");
    const said = execFileSync("sh", ["-c", script], { env: { PATH: `${root}/bin:${process.env.PATH}` } });
    expect(String(said)).toContain("disable --now ectd.service");
    const left = ["units", "conf", "data"].flatMap((folder) => readdirSync(`${root}/${folder}`));
    expect(left).toEqual(["other", expect.stringMatching(/^member\.left\./)]);
  } finally {
    rmSync(root, { recursive: true });
  }
});
