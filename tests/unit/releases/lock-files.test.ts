import { globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { App, Chart } from "cdk8s";
import { EtcdCluster } from "../../../construct";

const UNIT = join(__dirname, "..");

/** The folders of released programs and of recorded states that have a lock file. */
const folders = globSync("{releases,components/states}/**/etcd.lock.json", { cwd: UNIT }).map(dirname).sort();
const read = (folder, file) => JSON.parse(readFileSync(join(UNIT, folder, file), "utf8"));

beforeEach(() => jest.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => jest.restoreAllMocks());

test.each(folders)("the lock file in %s gives the same objects, and needs no update", (folder) => {
  const { spec, objects } = read(folder, "etcd.lock.json");
  const chart = new Chart(new App(), "shop", { namespace: spec.namespace });
  const lock = join(UNIT, folder, "etcd.lock.json");
  const { warnings } = new EtcdCluster(chart, "etcd", { ...read(folder, "props.json"), lock });
  const contentOf = (objects) =>
    Object.fromEntries(objects.map(({ kind, metadata, spec, data }) => [`${kind} ${metadata.name}`, { spec, data }]));
  expect(contentOf(chart.toJson())).toEqual(contentOf(objects));
  expect(warnings.map(({ path }) => path)).not.toContain("etcd:lock");
});
