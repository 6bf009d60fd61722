import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { describeOnCluster, eventually, steps } from "../harness";
import { readTrust } from "../harness/certificates/certificates";
import { etcdctl } from "../harness/load/etcdctl";
import { guideArguments, guideBlock } from "./guide";
import { GuideStack, PASSWORD } from "./guide-stack";
import { PatroniNode, withoutPatroni } from "./patroni";

const STEP_MS = 600_000;
const { tls, auth } = guideArguments("Patroni");
const { etcd3 } = parse(guideBlock("Patroni", 1));

let stack: GuideStack;
let primary: PatroniNode;
let replica: PatroniNode;
let first: object;

describeOnCluster(
  "Patroni with the settings and steps of docs/reference/client-libraries.md",
  describePatroni,
  withoutPatroni,
);

function describePatroni(): void {
  const inOrder = steps();
  const step = (name: string, body: () => Promise<void>): void => inOrder(name, body, STEP_MS);

  beforeAll(async () => {
    stack = await GuideStack.create("patroni", ["root", "patroni"]);
    primary = new PatroniNode(stack.cluster, "postgres-0");
    replica = new PatroniNode(stack.cluster, "postgres-1");
  }, STEP_MS);
  afterAll(async () => {
    for (const node of [primary, replica])
      writeFileSync(join(stack.cluster.folder, `${node.name}.log`), await node.log().catch(String));
    await stack.remove();
  });

  step("a primary and a replica run without TLS", async () => {
    await stack.up({ auth });
    const { protocol, cacert, cert, key, ...plain } = etcd3;
    for (const node of [primary, replica]) await node.start(plain);
    await primary.sql("create table orders (id serial)");
    first = await tenure("http");
    await expectSamePrimary("http");
  });

  step("the primary stays while the members begin to serve TLS", async () => {
    await stack.upWithRestart({ auth, tls: { ...tls, client: { alsoPlaintext: true } } });
    await expectSamePrimary();
  });

  step("it stays while Patroni moves to https", async () => {
    await primary.patronictl("pause", "--wait");
    for (const node of [replica, primary]) await node.restart(etcd3);
    expect(await primary.patronictl("resume", "--wait")).toContain("Success");
    await expectSamePrimary();
  });

  step("it stays while plaintext ends", async () => {
    await stack.upWithRestart({ auth, tls });
    await expectSamePrimary();
  });

  step("it stays through a new CA", async () => {
    const [old] = (await readTrust(stack.cluster))[0]!;
    await stack.upWithRestart({ auth, tls: { ...tls, issuer: { generation: 2 } } });
    expect((await readTrust(stack.cluster)).flat()).not.toContain(old);
    await expectSamePrimary();
  });

  step("the check sees the demotion that an outage of etcd causes", async () => {
    const { kube, namespace } = stack.cluster;
    await kube.edit("apps/v1", "StatefulSet", "etcd", namespace, { spec: { replicas: 0 } });
    await eventually("a demotion", 180_000, async () => (await primary.log()).includes("database system is shut down"));
    await expect(expectSamePrimary()).rejects.toThrow("demoting self because DCS is not accessible");
  });
}

/** Changes if the leader key was gone for a moment, or if PostgreSQL has restarted, as it does in a demotion. */
async function tenure(scheme: "http" | "https"): Promise<object> {
  const get = ["get", "/service/orders/leader", "--write-out=json", `--user=root:${PASSWORD}`];
  const [{ value, create_revision }] = JSON.parse(await etcdctl(stack.cluster, scheme, ...get)).kvs;
  return { leader: atob(value), create_revision, started: await primary.sql("select pg_postmaster_start_time()") };
}

async function expectSamePrimary(scheme: "http" | "https" = "https"): Promise<void> {
  expect((await primary.log()).match(/^.*demot.*$/gim) ?? []).toEqual([]);
  await Promise.all([primary.awaitLoop(), replica.awaitLoop()]);
  expect(await tenure(scheme)).toEqual(first);
  const id = await primary.sql("insert into orders default values returning id");
  await eventually(
    "the row on the replica",
    60_000,
    async () => (await replica.sql("select max(id) from orders")) === id,
  );
}
