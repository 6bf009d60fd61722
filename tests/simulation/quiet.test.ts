import "./world/quick";
import { parseSpec } from "../../config";
import { Scenario } from "./world";
import { ownIssuerSpec } from "./world/specs";

/** The arguments of the program in docs/production.md, which is the same as this example. */
function productionArgs() {
  let found: object;
  const client = () => ({ endpoints: { apply: () => "" }, volumeMount: {} });
  class EtcdCluster {
    client = client;
    constructor(_name, args) {
      found = args;
    }
  }
  jest.doMock("pulumi-etcd", () => ({ EtcdCluster }), { virtual: true });
  jest.doMock("@pulumi/kubernetes", () => ({ apps: { v1: { Deployment: class {} } } }));
  require("../../examples/production");
  return found;
}

test("the production program needs no action, from its first preview to its scheduled job", async () => {
  const args = productionArgs();
  const { spec, warnings } = parseSpec(args);
  expect(warnings).toEqual([]);
  const scenario = new Scenario(spec);
  const { world } = scenario;
  for (const kind of ["PodMonitor", "PrometheusRule"]) world.served.add(`monitoring.coreos.com/v1 ${kind}`);
  const putSecret = (name, entries) => {
    const data = Object.fromEntries(Object.entries(entries).map(([key, value]) => [key, btoa(value)]));
    world.secrets.set(name, { apiVersion: "v1", kind: "Secret", metadata: { name, resourceVersion: "1" }, data });
  };
  putSecret("etcd-root", { username: "root", password: "hush" });
  putSecret("s3-credentials", { AWS_ACCESS_KEY_ID: "id", AWS_SECRET_ACCESS_KEY: "key" });
  const up = async (wanted) => {
    const result = await scenario.once(wanted);
    expect([...result.preview.warnings, ...result.warnings]).toEqual([]);
    return result;
  };

  await up(spec);
  world.clients.deploy("orders", "Deployment", "etcd-client-orders-cert");
  world.timeline.advance(60_000);
  expect((await up(spec)).recorded).toEqual([]);

  const rotated = parseSpec({ ...args, tls: { ...args.tls, issuer: { generation: 2 } } }).spec;
  expect((await up(rotated)).outcome.restarts).toHaveLength(6);
  expect((await up(rotated)).recorded).toEqual([]);
});

test("a workload that is still missing after the update that declared it is a warning", async () => {
  const spec = ownIssuerSpec(1, { clients: [{ name: "orders", restart: ["deployment/orders"] }] });
  const scenario = new Scenario(spec);
  const first = await scenario.once(spec);
  expect(first.preview.notes.join("\n")).toContain("deployment/orders does not exist yet");
  expect(first.preview.warnings).toEqual([]);
  expect((await scenario.once(spec)).preview.warnings).toEqual([expect.stringContaining("Correct the name")]);
});
