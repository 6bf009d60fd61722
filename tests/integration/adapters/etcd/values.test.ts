import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { minorOf } from "../../../../config";
import { NOT_RESERVED } from "../../../../config/input/reserved-flags";
import { FLAGS, flagProblem, flagProblems } from "../../../../config/rules/etcd-flags";
import { goVariableProblem } from "../../../../config/rules/go-variables";
import { describeWithEtcd, findEtcd, RELEASES } from "./etcd-process";

jest.setTimeout(60_000);

/** Together they tell every two types apart. */
const PROBES = ["x", "true", "100", "-1", "4294967296", "9223372036854775808", "1s"];

/** These limit their values beyond their types, or etcd reads them only after its flags. */
const JUDGED_LATER = {
  "auto-compaction-mode": ["", "periodic", "revision", "Periodic"],
  "auto-compaction-retention": ["", "1", "+1", "-1", "1.5", "1h", "7d", "1_0", "9223372036854775808"],
  "compact-hash-check-time": ["1s", "0", "-1s", "1"],
  "experimental-compact-hash-check-time": ["1s", "0"],
  "election-timeout": ["0", "1s", "0x400"],
  "heartbeat-interval": ["0", "1s", "0144"],
  "enable-log-rotation": ["true", "false", "x"],
  "experimental-enable-lease-checkpoint-persist": ["true", "false", "x"],
  "feature-gates": ["", "AllBeta", " AllBeta = F ,", "AllBeta=yes", "LeaseCheckpointPersist=true", "AllAlpha=true"],
  "log-format": ["", "json", "console", "text"],
  "log-level": ["", "WARN", "Debug", "dpanic", "warning", "trace"],
  "log-outputs": ["stdout,stderr", "default,default", "default,stderr", "systemd/journal,stderr", ""],
  logger: ["zap", "capnslog", ""],
  "tls-max-version": ["", "TLS1.2", "TLS1.3", "TLS1.1", "1.3"],
};

const SPELLINGS = {
  "quota-backend-bytes": [
    "",
    "+1",
    "0X_fF",
    "0b1",
    "0o7",
    "017",
    "08",
    "0_7",
    "1_0",
    "1__0",
    "1_",
    "0x",
    "1e3",
    " 1",
    "-9223372036854775808",
  ],
  "snapshot-count": ["+1", "-0", "18446744073709551615", "18446744073709551616"],
  "grpc-keepalive-timeout": [
    "",
    "0",
    "-0",
    "00",
    ".5s",
    "1.s",
    ".s",
    "+1h1ms",
    "1h1",
    "1d",
    "1S",
    "1\u00b5s",
    "1\u03bcs",
    "2562047h",
    "2562048h",
  ],
  "pre-vote": ["", "T", "False", "tRUE", "0", "yes"],
  "v2-deprecation": ["not-yet", "write-only", "write-only-skip-check", "write-only-drop-data,gone", ""],
  proxy: ["off", "readonly", "on"],
  cors: [
    "",
    "*",
    "*,http://a:1",
    "http://a:1, HTTPS://[::1]:2",
    "http://a",
    "http://a:1/",
    "http://a:",
    "unix:a",
    "a:1",
  ],
};

const VARIABLES = {
  GOMEMLIMIT: [
    "",
    "off",
    "OFF",
    "1000000000",
    "+1GiB",
    "-0",
    "-1",
    "1000000000B",
    "1TiB",
    "1PiB",
    "1Gi",
    "1GB",
    "1.5GiB",
    "8388608TiB",
  ],
  GODEBUG: [
    "x",
    "cgocheck=1",
    "cgocheck=2",
    "cgocheck=2,cgocheck=0",
    "cgocheck=2,cgocheck=x",
    "fips140=on",
    "fips140=1",
    "fips140=1,fips140=",
  ],
  GOGC: ["off", "50%"],
  GOMAXPROCS: ["0", "500m"],
  GOTRACEBACK: ["x"],
};

const casesOf = (table) => Object.entries(table).flatMap(([name, values]) => values.map((value) => [name, value]));

describe.each(RELEASES)("%s", (binary) => {
  describeWithEtcd(
    "refuses the same values as the preview",
    () => {
      const run = (args, env = {}) => spawnSync(findEtcd(binary), args, { encoding: "utf8", env, timeout: 20_000 });
      let version = "";
      beforeAll(() => {
        version = /etcd Version: (\S+)/.exec(run(["--version"]).stdout)[1];
      });
      const has = (flag) => NOT_RESERVED.test(flag) && !flagProblem(flag, minorOf(version));
      const passes = (extraArgs) => [...flagProblems({ version, extraArgs })].length === 0;
      const parses = (cases) => run([...cases.map(([flag, value]) => `--${flag}=${value}`), "--version"]).status === 0;

      test("by the type of every flag", () => {
        const flags = [...FLAGS.keys()].filter((flag) => has(flag) && !(flag in JUDGED_LATER) && flag !== "auth-token");
        const cases = [...flags.flatMap((flag) => PROBES.map((value) => [flag, value])), ...casesOf(SPELLINGS)];
        const known = cases.filter(([flag, value]) => has(flag) && !(value === "-1" && flag === "max-learners"));
        const accepted = known.filter(([flag, value]) => passes({ [flag]: value }));
        expect(parses(accepted) ? [] : accepted.filter((each) => !parses([each]))).toEqual([]);
        // A run ends at the first wrong value, so one refusal proves the type of a flag, and one release Go's spellings.
        const refused = known.filter((each) => !accepted.includes(each));
        const takes = (flag, value) => accepted.some((each) => each[0] === flag && each[1] === value);
        const isTelling = ([flag, value]) => {
          if (flag in SPELLINGS) return binary === "etcd" || flag === "v2-deprecation";
          return takes(flag, "100") ? value === (takes(flag, "-1") ? PROBES[5] : "-1") : value === "100";
        };
        const telling = refused.filter(isTelling);
        expect(telling.length).toBeGreaterThan(40);
        expect(telling.filter((each) => parses([each]))).toEqual([]);
      });

      test("after it has read its flags", () => {
        const folder = mkdtempSync(join(tmpdir(), "etcd-values-"));
        // An etcd that accepts its flags ends here, because it is not among the initial members.
        const places = [
          `--data-dir=${folder}`,
          "--initial-cluster=other=http://127.0.0.1:0",
          ...["listen-peer", "listen-client", "advertise-client"].map((each) => `--${each}-urls=http://127.0.0.1:0`),
        ];
        try {
          const wrong = casesOf(JUDGED_LATER).filter(([flag, value]) => {
            if (!has(flag)) return false;
            const { stdout, stderr } = run([...places, `--${flag}=${value}`]);
            return (stdout + stderr).includes("couldn't find local name") !== passes({ [flag]: value });
          });
          expect(wrong).toEqual([]);
        } finally {
          rmSync(folder, { recursive: true });
        }
      });

      if (binary !== "etcd") return;

      test("in Go's variables", () => {
        const isFatal = ([name, value]) => run(["--version"], { [name]: value }).status !== 0;
        const cases = casesOf(VARIABLES);
        expect(cases.filter(([name, value]) => goVariableProblem(name, value, version))).toEqual(cases.filter(isFatal));
      });
    },
    binary,
  );
});
