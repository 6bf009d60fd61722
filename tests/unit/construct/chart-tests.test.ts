import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { transformSync } from "@swc/core";
import { Chart, Testing } from "cdk8s";
import { EtcdCluster } from "../../../construct";

const guide = readFileSync(join(__dirname, "../../../docs/gitops.md"), "utf8");
const checkout = mkdtempSync(join(tmpdir(), "checkout-"));
afterAll(() => rmSync(checkout, { recursive: true }));
beforeAll(() => jest.spyOn(console, "warn").mockImplementation(() => {}));

const shop = () => new Chart(Testing.app(), "shop", { namespace: "shop" });
const files = () => readdirSync(checkout).map((name) => [name, statSync(join(checkout, name)).mtimeMs]);

describe("a user's test of a chart", () => {
  const lock = join(checkout, "etcd.lock.json");
  beforeAll(() => new EtcdCluster(shop(), "etcd", { lock, new: true }));

  test("as in the guide sees the current props, and leaves the real lock file alone", () => {
    const [, example] = /^## Test a chart$.*?^```ts\n(.*?)^```$/ms.exec(guide);
    const { code } = transformSync(example, {
      jsc: { parser: { syntax: "typescript" } },
      module: { type: "commonjs" },
    });
    const load = (name) => (name === "./props" ? { props: { lock, replicas: 5 } } : require(name));
    const before = files();
    const tests = [];
    new Function("require", "exports", "test", code)(load, {}, (_title, body) => tests.push(body));
    expect(tests).toHaveLength(1);
    tests[0]();
    expect(files()).toEqual(before);
  });

  test.each([false, true])("only reads a committed lock file, and always gets the same objects (new: %s)", (isNew) => {
    const synthesize = () => {
      const chart = shop();
      new EtcdCluster(chart, "etcd", { lock, new: isNew, replicas: 5 });
      return Testing.synth(chart);
    };
    const before = files();
    expect(synthesize()).toEqual(synthesize());
    expect(files()).toEqual(before);
  });
});
