import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdtempSync, readdirSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseSpec } from "../../../config";
import { renderBackup, renderBackupClaim, renderMonitoring, renderNetworkPolicy } from "../../../manifests";

// biome-ignore lint/suspicious/noExplicitAny: the tests read rendered JSON of many shapes
type Json = any;

const tls = { issuerRef: { name: "ca" } };
const backup = { schedule: "0 3 * * *" };
const specOf = (raw: Record<string, unknown>) => parseSpec({ name: "db", namespace: "orders", backup, ...raw }).spec;
const podOf = (raw: Record<string, unknown>) =>
  (renderBackup(specOf(raw))[0]!.spec as Json).jobTemplate.spec.template.spec;
const containersOf = (raw: Record<string, unknown>): Json[] => {
  const { initContainers, containers } = podOf(raw);
  return [...initContainers, ...containers];
};
const saving = (raw: Record<string, unknown>) => containersOf(raw).find(({ name }) => name === "save");

test("the CronJob and its volume", () => {
  expect([...renderBackupClaim(specOf({ tls })), ...renderBackup(specOf({ tls }))]).toMatchSnapshot();
});

test("nothing is rendered without `backup`, and no volume if there is one", () => {
  const none = parseSpec({}).spec;
  expect([...renderBackupClaim(none), ...renderBackup(none)]).toEqual([]);
  const given = { backup: { ...backup, volume: { claim: "snapshots" } } };
  expect(renderBackupClaim(specOf(given))).toEqual([]);
  expect(podOf(given).volumes).toEqual([{ name: "snapshots", persistentVolumeClaim: { claimName: "snapshots" } }]);
});

test("a small limit lowers the default request", () => {
  const { requests } = saving({ jobs: { resources: { limits: { cpu: "10m", memory: "1Gi" } } } }).resources;
  expect(requests).toEqual({ cpu: "10m", memory: "64Mi" });
});

test("without TLS, nothing but the snapshots is mounted", () => {
  expect(saving({}).args[0]).toBe("--endpoints=http://db.orders.svc.cluster.local:2379");
  expect(podOf({}).volumes).toHaveLength(1);
  expect(saving({}).volumeMounts).toHaveLength(1);
});

test("only the container that connects to a member has the key", () => {
  const withKey = containersOf({ tls }).filter(({ volumeMounts }) =>
    volumeMounts.some(({ name }: Json) => name === "tls-client"),
  );
  expect(withKey.map(({ name }) => name)).toEqual(["connect", "save"]);
  expect(withKey[0].volumeMounts.slice(1).every(({ readOnly }: Json) => readOnly)).toBe(true);
});

test("with etcd's authentication, the user comes from its Secret", () => {
  const { env } = saving({ auth: { secretName: "root" } });
  expect(env.slice(1)).toEqual([
    { name: "ETCDCTL_USER", valueFrom: { secretKeyRef: { name: "root", key: "username" } } },
    { name: "ETCDCTL_PASSWORD", valueFrom: { secretKeyRef: { name: "root", key: "password" } } },
  ]);
});

test("every container fits the Pod Security Standard `restricted`, and the pod has no token", () => {
  expect(podOf({ tls })).toMatchObject({
    automountServiceAccountToken: false,
    securityContext: { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } },
  });
  for (const { securityContext } of containersOf({ tls })) {
    const restricted = { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } };
    expect(securityContext).toEqual({ ...restricted, readOnlyRootFilesystem: true });
  }
});

test("a NetworkPolicy lets the pods connect to the members, whoever else may", () => {
  const clients = (raw: Record<string, unknown>) =>
    (renderNetworkPolicy(specOf({ networkPolicy: { clients: [] }, ...raw }))[0]!.spec as Json).ingress.filter(
      ({ ports: [{ port }] }: Json) => port === 2379,
    );
  const { labels } = (renderBackup(specOf({}))[0]!.spec as Json).jobTemplate.spec.template.metadata;
  const [{ from }] = clients({});
  expect(labels).toMatchObject(from[0].podSelector.matchLabels);
  expect(clients({ backup: undefined })).toEqual([]);
});

test("an alert knows how old the last snapshot may be", () => {
  const monitoring = { podMonitor: {}, rules: {} };
  const rules = (raw: Record<string, unknown>) =>
    (renderMonitoring(specOf({ monitoring, ...raw }))[1]!.spec as Json).groups[1].rules;
  const overdue = rules({}).find(({ alert }: Json) => alert === "etcdBackupOverdue");
  expect(overdue.expr).toMatch(
    /^time\(\) - \(kube_cronjob_status_last_successful_time\{namespace="orders",cronjob="db"\} or .*\) > 90000$/,
  );
  expect(JSON.stringify(rules({ backup: undefined }))).not.toContain("etcdBackupOverdue");
});

const s3 = { bucket: "backups", endpoint: "https://minio.example.org", secretName: "s3", serviceAccountName: "saver" };

test("with a bucket, the snapshot goes from the node's disk to rclone", () => {
  const raw = { tls, backup: { ...backup, s3 } };
  expect(renderBackupClaim(specOf(raw))).toEqual([]);
  expect(podOf(raw)).toMatchObject({
    serviceAccountName: "saver",
    volumes: [{ name: "snapshots", emptyDir: {} }, {}, {}],
  });
  expect(containersOf(raw).map(({ name }) => name)).toEqual(["connect", "save", "verify", "upload"]);
  const { image, env, envFrom } = containersOf(raw).at(-1);
  expect(image).toMatch(/^docker.io\/rclone\/rclone:/);
  expect(envFrom).toEqual([{ secretRef: { name: "s3" } }]);
  expect(env.slice(1, -2)).toEqual([
    { name: "RCLONE_CONFIG", value: "/dev/null" },
    { name: "RCLONE_S3_PROVIDER", value: "Other" },
    { name: "RCLONE_S3_ENV_AUTH", value: "true" },
    { name: "RCLONE_S3_NO_CHECK_BUCKET", value: "true" },
    { name: "RCLONE_S3_ENDPOINT", value: "https://minio.example.org" },
  ]);
  const onAws = containersOf({ backup: { ...backup, s3: { bucket: "backups", region: "eu-central-1" } } }).at(-1);
  expect(onAws.env).toContainEqual({ name: "RCLONE_S3_PROVIDER", value: "AWS" });
  expect(onAws.env).toContainEqual({ name: "RCLONE_S3_REGION", value: "eu-central-1" });
  expect(onAws).not.toHaveProperty("envFrom");
});

describe("the scripts", () => {
  /**
   * Stands for rclone: the bucket is a folder. It knows the calls of the scripts, and fails on all others.
   */
  const RCLONE = `#!/bin/sh -eu
command=$1; shift
path() { case $1 in :s3:backups/data/db*) echo "$BUCKET/\${1#:s3:backups/data/db}";; *) echo "$1";; esac; }
case $command in
  copyto) [ ! -e "$(path "$1")" ] || cp "$(path "$1")" "$(path "$2")";;
  deletefile) rm "$(path "$1")";;
  lsf) folder=$(path "$1"); shift; [ "$1 $2" = "--files-only --include" ]; cd "$folder"; pattern=\${3#/}; shift 3
    if [ $# = 0 ]; then ls $pattern; else minutes=\${2%m}; find . -name "$pattern" -mmin +$minutes | cut -c3-; fi;;
  *) exit 1;;
esac
`;

  const PAGES = Buffer.alloc(2 * 4096, "data");
  const SUM = createHash("sha256").update(PAGES).digest();
  const GOOD = Buffer.concat([PAGES, SUM]);
  const newFolder = () => mkdtempSync(join(tmpdir(), "snapshots-"));

  /** Runs the script of a container in a folder with these files. `age`: in minutes. Returns the files afterwards. */
  function run(
    name: string,
    raw: Record<string, unknown>,
    files: Record<string, number>,
    { variables = {}, content = GOOD, folder = newFolder() } = {},
  ) {
    const programs = mkdtempSync(join(tmpdir(), "programs-"));
    writeFileSync(join(programs, "rclone"), RCLONE, { mode: 0o755 });
    for (const [file, age] of Object.entries(files)) {
      writeFileSync(join(folder, file), content);
      const at = Date.now() / 1000 - age * 60;
      utimesSync(join(folder, file), at, at);
    }
    const { command } = containersOf(raw).find((each) => each.name === name);
    const env = { PATH: `${programs}:${process.env.PATH}`, BUCKET: folder, POD_NAME: "db-1-x", ...variables };
    const code = () => {
      try {
        execFileSync(command[0], command.slice(1), { cwd: folder, env, stdio: "pipe" });
        return 0;
      } catch (error) {
        return (error as { status: number }).status;
      }
    };
    return { code: code(), left: readdirSync(folder).sort() };
  }

  const NEW = /^db-\d{8}T\d{6}Z\.db$/;
  const old = (day: number, suffix = "") => `db-2026010${day}T030000Z${suffix}.db`;
  const others = ["db-20250101T030000Z-before-restore.db", "db-b-20260101T030000Z.db", "notes.db"];

  test("keep the newest snapshots of this cluster", () => {
    const files = Object.fromEntries([...others, old(1), old(2), old(3), "db-1-x.unverified"].map((name) => [name, 9]));
    const { left } = run("keep", { backup: { ...backup, retention: { count: 2 } } }, files);
    const isOther = (name: string) => others.includes(name);
    expect(left.filter(isOther)).toEqual(others);
    expect(left.filter((name) => !isOther(name))).toEqual([old(3), expect.stringMatching(NEW)]);
  });

  const FRESH = { "db-1-x.unverified": 0 };
  const aged = (ages: number[], suffix = "") => Object.fromEntries(ages.map((age, day) => [old(day + 1, suffix), age]));
  const keeping = (retention: object, place = {}) => ({ backup: { ...backup, retention, ...place } });

  test.each([
    [
      [121, 110, 100, 90],
      [2, 3, 4],
    ],
    [
      [900, 800, 700, 600],
      [3, 4],
    ],
  ])("keep snapshots up to an age, and always the newest three: %j", (ages, days) => {
    const { left } = run("keep", keeping({ age: "2h" }), { ...aged(ages), ...FRESH });
    expect(left).toEqual([...days.map((day) => old(day)), expect.stringMatching(NEW)]);
  });

  test("keep the snapshot that a restore needs, and the new one next to one from the future", () => {
    const future = "db-29990101T030000Z.db";
    const files = { ...aged([9, 9]), [future]: 9, ...FRESH };
    const { left } = run("keep", keeping({ count: 1 }), files, { variables: { IN_USE: old(1) } });
    expect(left).toEqual([old(1), expect.stringMatching(NEW), future]);
  });

  test("in a bucket, delete only what this cluster has saved", () => {
    const upload = (retention: object, files: object, KUBERNETES_CA = "production") => {
      const raw = { namespace: "data", ...keeping(retention, { s3: { bucket: "backups" } }) };
      return run("upload", raw, { ...files, ...FRESH }, { variables: { KUBERNETES_CA } }).left.slice(1);
    };
    const [, suffix] = /Z(-[0-9a-f]{8})\.db$/.exec(upload({}, {})[0]!)!;
    const unknown = "db-20250101T030000Z.db";
    const files = { [unknown]: 900, ...aged([121, 110, 100, 9], suffix) };
    const left = (...days: number[]) => [unknown, ...days.map((day) => old(day, suffix)), expect.any(String)];
    expect(upload({ count: 2 }, files)).toEqual(left(4));
    expect(upload({ age: "2h" }, files)).toEqual(left(2, 3, 4));
    expect(upload({}, files)).toEqual(left(1, 2, 3, 4));
    expect(upload({ count: 1 }, files, "a copy of the config in staging")).toEqual(left(1, 2, 3, 4));
  });

  test("in a volume that two namespaces share, a namesake deletes nothing of the first cluster", () => {
    const shared = { folder: newFolder() };
    const place = { volume: { claim: "nfs" } };
    const { left } = run("keep", keeping({ count: 2 }, place), { ...aged([9, 9]), ...FRESH }, shared);
    expect(left).toEqual([".db.owner", old(2), expect.stringMatching(NEW)]);
    const after = run("keep", { namespace: "copy", ...keeping({ count: 1 }, place) }, FRESH, shared).left;
    expect(after).toEqual(expect.arrayContaining([...left, expect.stringMatching(/Z-[0-9a-f]{8}\.db$/)]));
  });

  test.each([
    ["a changed byte", Buffer.concat([Buffer.from("X"), GOOD.subarray(1)])],
    ["a byte after its last page", Buffer.concat([PAGES, Buffer.from("X"), SUM])],
  ])("delete nothing for a snapshot with %s", (_, content) => {
    expect(run("keep", keeping({ count: 1 }), { [old(1)]: 9, ...FRESH }, { content })).toEqual({
      code: 1,
      left: [old(1)],
    });
  });

  test("delete nothing without a new snapshot", () => {
    const files = { [old(1)]: 9, [old(2)]: 9 };
    const { code, left } = run("keep", { backup: { ...backup, retention: { count: 1 } } }, files);
    expect(code).not.toBe(0);
    expect(left).toEqual([old(1), old(2)]);
  });

  test("delete what killed pods have left, but nothing of a running one", () => {
    const files = { "db-2-y.unverified": 70, "db-3-z.unverified.part": 70, "db-4-a.unverified.part": 5, [old(1)]: 70 };
    expect(run("clean", {}, files).left).toEqual([old(1), "db-4-a.unverified.part"].sort());
  });
});
