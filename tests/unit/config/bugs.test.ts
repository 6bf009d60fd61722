import { readFileSync } from "node:fs";
import { join } from "node:path";
import { bugsOf, bugWarning, DEFAULT_VERSION, describeProblem, minorOf, parseHosts, parseSpec } from "../../../config";
import { ETCD_BUGS, GATEWAY_USER, NEWEST_PATCHES } from "../../../config/bugs/table";
import { bugsPage } from "../../../config/generate/bugs-page";
import { isAtLeast, isSupported } from "../../../config/versions";

const read = (path: string): string => readFileSync(join(__dirname, "../../..", path), "utf8");
const specOf = (config: object) => parseSpec({ replicas: 3, ...config }).spec;
const textOf = (config: object): string => {
  const warning = bugWarning(specOf(config));
  return warning ? describeProblem(warning) : "";
};

const AUTH = { auth: { secretName: "root", enabled: true } };
const TLS = { tls: { ca: {} } };
const EVERYTHING = {
  ...AUTH,
  ...TLS,
  settings: { httpPort: 2382 },
  maintenance: { defragment: "1" },
  extraArgs: { "client-crl-file": "/crl.pem" },
};

/** Every supported release. */
const RELEASES = NEWEST_PATCHES.flatMap((newest) =>
  Array.from({ length: Number(newest.split(".")[2]) + 1 }, (_, patch) => `${minorOf(newest)}.${patch}`),
).filter(isSupported);

/** Only a bug that is refused may name these, because a warning would advise a release that does not exist. */
const NEXT_PATCHES = NEWEST_PATCHES.map((newest) => newest.replace(/\d+$/, (patch) => String(Number(patch) + 1)));

describe("the table", () => {
  test("ends at the releases that the tests build, and new clusters get the last one", () => {
    const built = ["etcd-3.5", "etcd-3.6", "etcd"].map(
      (module) => /etcd\/server\/v3 v(\S+)/.exec(read(`tools/modules/${module}/go.mod`))![1],
    );
    expect(NEWEST_PATCHES).toEqual(built);
    expect(specOf({}).version).toBe(NEWEST_PATCHES.at(-1));
    expect(read("docs/reference/support.md")).toContain(`| ${DEFAULT_VERSION}; upgrades`);
  });

  test.each(Object.values(ETCD_BUGS).flat())("has known releases for: $effect", ({ fixed, since }) => {
    expect(fixed === GATEWAY_USER.fixed ? NEXT_PATCHES : RELEASES).toEqual(
      expect.arrayContaining([...fixed, ...(since ? [since] : [])]),
    );
    expect(new Set(fixed.map(minorOf)).size).toBe(fixed.length);
    if (since) expect(fixed.filter((fix) => isAtLeast(since, fix))).toEqual([]);
  });

  test("is what docs/reference/etcd-bugs.md says; `make schema` writes that page", () => {
    expect(read("docs/reference/etcd-bugs.md")).toBe(bugsPage());
  });
});

test.each([
  ["3.7.4", {}, "network partition", true],
  ["3.7.4", { replicas: 1 }, "network partition", false],
  ["3.7.4", {}, "power failure after a defragmentation", false],
  ["3.7.4", { maintenance: { defragment: "1" } }, "power failure after a defragmentation", true],
  ["3.7.4", { maintenance: { defragmentAbove: { freePercent: 50 } } }, "power failure after a defragmentation", true],
  ["3.5.36", { settings: { defragmentAtStart: "100Mi" } }, "power failure after a defragmentation", true],
  ["3.7.0", AUTH, "GHSA-xg4h-6gfc-h4m8", true],
  ["3.7.1", AUTH, "GHSA-xg4h-6gfc-h4m8", false],
  ["3.5.32", { auth: { secretName: "root" } }, "GHSA-xg4h-6gfc-h4m8", true],
  ["3.5.32", { auth: { secretName: "root", enabled: false } }, "GHSA-xg4h-6gfc-h4m8", false],
  ["3.6.8", AUTH, "CVE-2026-33413", true],
  ["3.6.8", {}, "CVE-2026-33413", false],
  ["3.7.0", AUTH, "CVE-2026-33413", false],
  ["3.6.13", TLS, "GHSA-6vch-q96h-7gc3", true],
  ["3.6.13", {}, "GHSA-6vch-q96h-7gc3", false],
  ["3.6.12", EVERYTHING, "GHSA-3wh4-j44w-pg92", true],
  ["3.6.12", { ...EVERYTHING, extraArgs: {} }, "GHSA-3wh4-j44w-pg92", false],
  ["3.6.12", { ...EVERYTHING, settings: {} }, "GHSA-3wh4-j44w-pg92", false],
  ["3.5.15", {}, "compaction can block", false],
  ["3.5.16", {}, "compaction can block", true],
  ["3.5.19", {}, "compaction can block", false],
])("etcd %s with %j has the bug '%s': %s", (version, config, words, isAffected) => {
  const bugs = bugsOf(version, specOf({ version, ...config }));
  expect(bugs.some(({ effect, advisory }) => advisory === words || effect.includes(words))).toBe(isAffected);
});

test("every release but the newest ones has a short warning with all advisories, whose fix ends it", () => {
  for (const version of RELEASES) {
    const config = { ...EVERYTHING, version };
    const text = textOf(config);
    expect([version, text === ""]).toEqual([version, NEWEST_PATCHES.includes(version)]);
    if (text === "") continue;
    expect(text.length).toBeLessThan(600);
    for (const { advisory = "" } of bugsOf(version, specOf(config))) expect(text).toContain(advisory);
    const [, target] = /Set etcd:version to (\S+),/.exec(text)!;
    expect([minorOf(target!), textOf({ ...config, version: target })]).toEqual([minorOf(version), ""]);
  }
});

test("the warning for the previous default", () => {
  expect(textOf({ version: "3.7.3" })).toBe(
    "etcd:version: etcd 3.7.3 has a known bug that affects this config: a member rejoins late after a network partition (docs/reference/etcd-bugs.md). Set etcd:version to 3.7.5, and remove etcd:image if it is set",
  );
});

test.each([
  [{ version: "3.7.5", image: "example.org/etcd:3.7.3-0" }, "etcd:image: etcd 3.7.3 has"],
  [{ version: "3.7.3", image: "example.org/etcd:v3.7.5" }, ""],
  [{ version: "3.7.3", image: "example.org/etcd:stable" }, "etcd:image: etcd 3.7.3 has"],
  [{ version: "3.7.3", replicas: 1 }, ""],
  [{ version: "3.7.99" }, ""],
  [{ version: "3.8.0" }, ""],
])("the warning for %j begins with '%s'", (config, start) => {
  expect(textOf(config).split(" a known")[0]).toBe(start);
});

test.each([
  [
    {},
    "Install etcd 3.7.5 as /usr/local/bin/etcd on every host. Then set etcd:version to 3.7.5, and etcd:rollout.restart",
  ],
  [{ installed: "3.7.4" }, "Install etcd 3.7.5"],
  [
    { installed: "3.7.6" },
    "The hosts have etcd 3.7.6 already. To run it, set etcd:version to 3.7.6, and etcd:rollout.restart",
  ],
  [{ isCopied: true }, "Set etcd:binary.file and etcd:binary.sha256 to those of etcd 3.7.5"],
])("the fix on hosts with %j", (facts, fix) => {
  const hosts = [1, 2, 3].map((n) => ({ name: `etcd-${n}`, address: `192.0.2.${n}` }));
  expect(bugWarning(parseHosts({ hosts }).spec, { version: "3.7.3", ...facts })?.fix).toContain(fix);
});
