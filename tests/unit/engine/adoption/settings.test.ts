import { adoptedDropIn, withConfigFile } from "../../../../engine/adoption";
import { ADDRESSES, installed, preview, type Setup, usualFlags } from "./installed";

const [IP] = ADDRESSES;
const DROP_INS = "/etc/systemd/system/etcd.service.d";
const service = (...lines: string[]) => ["[Service]", ...lines, ""].join("\n");
const withUnit = (lines: string[], dropIns: Record<string, string[]> = {}, more: Setup = {}) =>
  installed(0, "http", {
    unit: service("User=etcd", ...lines),
    dropIns: Object.fromEntries(
      Object.entries(dropIns).map(([name, each]) => [`${DROP_INS}/${name}`, service(...each)]),
    ),
    ...more,
  });
const moved = (etcd) =>
  adoptedDropIn(etcd, "etcd")
    ?.split("\n")
    .filter((line) => /^\w+=/.test(line)) ?? [];
const refusals = (etcd, program = {}) => preview([etcd], program).pasted().texts;
const namesIn = (texts: string[]) => texts.map((text) => /add "(.*)" to acceptChanges/.exec(text)?.[1]);

describe("a unit", () => {
  test.each([
    "RuntimeMaxSec=1d",
    "IPAddressDeny=any",
    "SocketBindDeny=any",
    "BindPaths=/mnt/etcd:/var/lib/etcd",
    "UnsetEnvironment=GOGC",
    "KillMode=none",
    "RestrictAddressFamilies=AF_INET AF_INET6",
    "RestrictAddressFamilies=~AF_UNIX AF_INET",
    "OfNewerSystemd=yes",
  ])("keeps %s only once it is accepted, also in a drop-in that stays", (line) => {
    const acceptChanges = [line.split("=")[0]];
    for (const etcd of [withUnit([line]), withUnit([], { "own.conf": [line] })]) {
      expect(namesIn(refusals(etcd))).toEqual(acceptChanges);
      expect(refusals(etcd, { acceptChanges })).toEqual([]);
    }
    expect(moved(withUnit([line]))).toEqual([line]);
  });

  test.each(["WatchdogSec=30", "RemainAfterExit=yes", "ExecReload=/bin/kill -HUP $MAINPID", ".include /other.service"])(
    "loses %s only once that is accepted",
    (line) => {
      const [etcd, acceptChanges] = [withUnit([line]), [line.split(/[= ]/)[0]]];
      expect(namesIn(refusals(etcd))).toEqual(acceptChanges);
      expect([refusals(etcd, { acceptChanges }), moved(etcd)]).toEqual([[], []]);
    },
  );

  test.each(["WatchdogSec=30", "Environment=", "Environment=A=1 \\\n ETCD_NAME=node0", "DynamicUser=yes"])(
    "is never adopted with %j in a drop-in that stays",
    (line) => {
      const etcd = withUnit([], { "own.conf": [line] });
      expect(namesIn(refusals(etcd, { acceptChanges: [line.split("=")[0]] }))).toEqual([undefined]);
    },
  );

  test.each(["Environment=", "Environment=A=1 \\\n ETCD_NAME=node0"])(
    "is adopted once %j has moved as advised",
    (line) => {
      expect(refusals(withUnit([], { "own.conf": [line] }))[0]).toContain("Move that line to the end of [Service]");
      expect(refusals(withUnit([line]))).toEqual([]);
    },
  );

  test.each([
    [["TimeoutSec=300"], ["TimeoutStopSec=300"]],
    [["Restart=always", "RestartSec=1", "Restart=on-failure", "RestartSec=5"], []],
    [["CapabilityBoundingSet="], ["CapabilityBoundingSet="]],
    [["[Unit]", "After=nss-lookup.target", "After="], ["After=nss-lookup.target"]],
    [["X-Owner=ops", "[X-Fleet]", "Nice=1", "[Install]", "Alias=etcd2.service"], []],
    [["DynamicUser=no", "WatchdogSec=0", "PermissionsStartOnly=true"], []],
  ])("with %j is read as systemd reads it", (lines, expected) => {
    expect([refusals(withUnit(lines)), moved(withUnit(lines))]).toEqual([[], expected]);
  });

  test("is refused if a setting would win over a drop-in that overrides it now", () => {
    expect(namesIn(refusals(withUnit(["Nice=1"], { "05-early.conf": ["Nice=2"] })))).toEqual(["Nice"]);
    expect(refusals(withUnit(["Nice=1"], { "20-late.conf": ["Nice=2"] }))).toEqual([]);
  });

  test.each([
    ["WatchdogSec=30", "WatchdogSec=0"],
    ["ExecStartPre=/bin/false", "ExecStartPre="],
    ["Restart=no", "Restart=on-failure"],
  ])("is refused if %s would apply again, because the drop-in with %s is set aside", (line, override) => {
    const etcd = withUnit([], { "20-site.conf": [line], "override.conf": ["ExecStart=/etcd", override] });
    expect(refusals(etcd)).toEqual([expect.stringContaining(`has ${line.split("=")[0]}= in ${DROP_INS}/20-site.conf`)]);
  });

  test("is refused if systemd would give the files of a directory to another group", () => {
    expect(refusals(withUnit(["StateDirectory=etcd"]))).toEqual([]);
    expect(namesIn(refusals(withUnit(["StateDirectory=etcd"], {}, { found: { group: "db" } })))).toEqual([
      "StateDirectory",
    ]);
  });
});

describe("a command in a drop-in that stays", () => {
  const CHOWN = "ExecStartPre=/bin/chown -R etcd:etcd /var/lib/etcd";

  test("goes on running as root", () => {
    const etcd = withUnit(["PermissionsStartOnly=true", "EnvironmentFile=/etc/default/etcd"], { "own.conf": [CHOWN] });
    expect([refusals(etcd), moved(etcd)]).toEqual([[], ["PermissionsStartOnly=true"]]);
  });

  test.each([
    ["EnvironmentFile=/etc/etcd.env", "/usr/bin/etcdctl endpoint health", "without the variables"],
    ["Environment=DATA=/data", "/bin/mkdir -p /srv/$DATA", "without the variables"],
    ["WorkingDirectory=/srv", "/bin/touch started", "in another directory"],
    ["User=root", "/bin/touch /run/started", "as etcd"],
  ])("is a difference if it may depend on %s", (line, command, how) => {
    const dropIns = { "own.conf": [`ExecStartPost=${command}`] };
    expect(refusals(withUnit([line], dropIns))).toEqual([expect.stringContaining(`would run that command ${how}`)]);
    expect(refusals(withUnit([], dropIns))).toEqual([]);
  });

  test("does not stand for another command of the unit", () => {
    expect(namesIn(refusals(withUnit(["ExecStartPre=/unlock"], { "own.conf": [CHOWN] })))).toEqual(["ExecStartPre"]);
    expect(refusals(withUnit([CHOWN], { "own.conf": [CHOWN] }))).toEqual([]);
  });
});

describe("the limit of open files", () => {
  const having = (openFiles: number, dropIns = {}) => withUnit([], dropIns, { found: { openFiles } });

  test("stays if it is higher than the new unit's, wherever it comes from", () => {
    expect([moved(having(524_288)), moved(having(40_000))]).toEqual([["LimitNOFILE=524288"], []]);
  });

  test("is not lowered by a drop-in that a script has overridden", () => {
    expect(namesIn(refusals(having(100_000, { "own.conf": ["LimitNOFILE=70000"] })))).toEqual(["LimitNOFILE"]);
    expect(refusals(having(100_000, { "own.conf": ["LimitNOFILE=1024:100000"] }))).toEqual([]);
  });
});

test.each<[string, Setup]>([
  ["ETCD_VERIFY", { environment: ["ETCD_VERIFY=all"] }],
  ["ETCD_max_wals", { environment: ["ETCD_max_wals=9"] }],
  ["BACKUP_DIRECTORY", { environment: ["BACKUP_DIRECTORY=/srv"] }],
  ["GOGC", { environment: ["GOGC=50"], dropIns: { [`${DROP_INS}/own.conf`]: service('Environment="GOGC=200" A=b') } }],
  ["listen-newer-urls", { flags: { "listen-newer-urls": `http://${IP}:1` } }],
  ["newer-key-file", { flags: { "newer-key-file": "/key" } }],
  ["discovery-newer", { flags: { "discovery-newer": "1" } }],
  ["client-cert-file", { flags: { "client-cert-file": "/gateway.pem", "client-key-file": "/gateway.key" } }],
  ["listen-client-urls", { flags: { "listen-client-urls": `http://${IP}:2379,unix://localhost:2379` } }],
  ["listen-client-http-urls", { flags: { "listen-client-http-urls": "http://127.0.0.1:8080" } }],
])("%s is a difference", (name, setup) => {
  const etcd = installed(0, "http", setup);
  expect(namesIn(refusals(etcd))).toEqual([name]);
  expect(refusals(etcd, { acceptChanges: [name] })).toEqual([]);
});

describe("the block", () => {
  function withFile(version: string, keys: object) {
    const member = { ...installed(0, "http", { version }), flags: { "config-file": "/etcd.yml" } };
    return withConfigFile(member, JSON.stringify({ ...usualFlags(0, "http"), ...keys }));
  }
  const flagged = (flags: Setup["flags"]) => installed(0, "http", { version: "3.5.37", flags });
  const EIGHT = { "auto-compaction-retention": "8" };

  test.each([
    ["etcd 3.5 with a file without a mode", withFile("3.5.37", EIGHT), "0"],
    ["etcd 3.5 with an empty mode", flagged({ ...EIGHT, "auto-compaction-mode": "" }), "0"],
    ["etcd 3.5 with a file with a mode", withFile("3.5.37", { ...EIGHT, "auto-compaction-mode": "periodic" }), "8"],
    ["etcd 3.5 with flags", flagged(EIGHT), "8"],
    ["etcd 3.6 with a file without a mode", withFile("3.6.18", EIGHT), "8"],
  ])("compacts like %s", (_, etcd, retention) => {
    const first = preview([etcd]);
    expect([first.next.settings, first.pasted().texts]).toEqual([{ autoCompaction: { retention } }, []]);
  });

  test("does not turn on what etcd ignores in its file", () => {
    const ignored = {
      "experimental-peer-skip-client-san-verification": true,
      "experimental-snapshot-catchup-entries": 1,
      "raft-read-timeout": "9s",
      "log-format": "console",
    };
    const first = preview([withFile("3.5.37", ignored)]);
    expect([first.next.extraArgs, first.pasted().texts]).toEqual([undefined, []]);
    expect(preview([withFile("3.6.18", ignored)]).next.extraArgs).toEqual({
      "experimental-peer-skip-client-san-verification": "true",
      "log-format": "console",
    });
  });

  test("keeps an empty --auth-token, with which etcd issues no tokens", () => {
    expect(preview([flagged({ "auth-token": "" })]).next.extraArgs).toEqual({ "auth-token": "" });
  });
});
