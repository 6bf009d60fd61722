import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { App, Chart } from "cdk8s";
import { EtcdCluster } from "../../../construct";

const releases = readdirSync(__dirname).filter((name) => existsSync(join(__dirname, name, "etcd.lock.json")));
const read = (release, file) => JSON.parse(readFileSync(join(__dirname, release, file), "utf8"));

beforeEach(() => jest.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => jest.restoreAllMocks());

test.each(releases)("the lock file of %s gives the same objects, and needs no update", (release) => {
  const chart = new Chart(new App(), "shop", { namespace: "shop" });
  const lock = join(__dirname, release, "etcd.lock.json");
  const { warnings } = new EtcdCluster(chart, "etcd", { ...read(release, "props.json"), lock });
  const contentOf = (objects) =>
    Object.fromEntries(objects.map(({ kind, metadata, spec, data }) => [`${kind} ${metadata.name}`, { spec, data }]));
  expect(contentOf(chart.toJson())).toEqual(contentOf(read(release, "etcd.lock.json").objects));
  expect(warnings.map(({ path }) => path)).not.toContain("etcd:lock");
});
