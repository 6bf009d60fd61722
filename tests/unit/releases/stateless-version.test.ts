import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Testing } from "cdk8s";
import { run } from "../../../commands/synth/command";
import { DEFAULT_VERSION, parseHosts } from "../../../config";
import { EtcdCluster } from "../../../construct";
import { installScript } from "../../../manifests";
import { captured } from "../commands/captured";

/** The default of every release that has the command or the construct. */
const RELEASED = "3.7.3";

const folder = mkdtempSync(join(tmpdir(), "stateless-"));
afterAll(() => rmSync(folder, { recursive: true }));

function stackFile(name: string, config: object): string {
  const keys = Object.entries({ replicas: 3, backup: { schedule: "@daily" }, ...config });
  const file = join(folder, name);
  writeFileSync(
    file,
    JSON.stringify({ config: Object.fromEntries(keys.map(([key, value]) => [`etcd:${key}`, value])) }),
  );
  return file;
}

const synth = (...args: string[]) => captured((streams) => run(args, streams));
const imagesIn = (text: string): string[] => [...new Set(text.match(/quay\.io[^"\s]+/g))];

test.each([[[]], [["--new"]], [["--stopped"]]])(
  "without a version, the command with %j keeps its YAML, and warns",
  async (options) => {
    const { code, out, error } = await synth(stackFile("open.yaml", {}), ...options);
    expect([code, imagesIn(out)]).toEqual([0, [`quay.io/coreos/etcd:v${RELEASED}`]]);
    expect(out).toBe((await synth(stackFile("set.yaml", { version: RELEASED }), ...options)).out);
    expect(error).toMatch(new RegExp(`etcd ${RELEASED} has a known bug .* Set etcd:version to ${DEFAULT_VERSION}`));
  },
);

test.each([
  [{}, RELEASED, 1],
  [{ new: true, version: undefined }, RELEASED, 1],
  [{ version: DEFAULT_VERSION }, DEFAULT_VERSION, 0],
  [{ image: "quay.io/coreos/etcd:v3.6.17" }, "3.6.17", 1],
])("the construct with %j has etcd %s", (props, version, warnings) => {
  const chart = Testing.chart();
  const etcd = new EtcdCluster(chart, "etcd", { replicas: 3, ...props });
  expect(imagesIn(JSON.stringify(Testing.synth(chart)))).toEqual([`quay.io/coreos/etcd:v${version}`]);
  expect(etcd.warnings.filter(({ rule }) => rule.startsWith(`etcd ${version} has`))).toHaveLength(warnings);
});

// The program renders them from the package's default, and other user data would replace machines.
test("install scripts and their units are the same with the released default and with today's", () => {
  const scriptOf = (more: object): string => {
    const hosts = [1, 2, 3].map((n) => ({ name: `etcd-${n}`, address: `192.0.2.${n}` }));
    const settings = { defragmentAtStart: "100Mi", corruptionCheck: { initial: true } };
    const backup = { schedule: "@daily", directory: "/backups" };
    return installScript(
      parseHosts({ defaults: 2, hosts, settings, backup, ...more }).spec,
      0,
      undefined,
      "owner",
      true,
      true,
    );
  };
  expect(scriptOf({})).toBe(scriptOf({ version: RELEASED }));
});
