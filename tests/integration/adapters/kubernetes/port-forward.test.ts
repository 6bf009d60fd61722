import { createServer, type Server } from "node:net";
import { type Duplex, PassThrough } from "node:stream";
import { EtcdAdapter, PodForward } from "../../../../engine/adapters";
import { TransportError } from "../../../../engine/adapters/transport";
import { expected, type MemberAddress } from "../../../../engine/ports";
import { DirectTransport } from "../direct-transport";
import { describeWithEtcd, eventually, TestCluster, testMembers } from "../etcd/etcd-process";
import { freePort } from "../etcd/free-port";
import { FakeApiServer } from "./fake-api-server";
import { FakePortForward, statusObject } from "./fake-port-forward";

jest.setTimeout(30_000);

let api: FakeApiServer;
let fake: FakePortForward;
let forward: PodForward;
let echo: Server;

const pod: MemberAddress = {
  namespace: "db",
  pod: "etcd-0",
  host: "etcd-0.etcd-pods.db.svc.cluster.local",
  scheme: "http",
};

beforeEach(async () => {
  api = new FakeApiServer();
  await api.start();
  fake = new FakePortForward(api);
  forward = new PodForward({ kubeconfig: api.kubeconfig });
  echo = createServer((socket) => {
    socket.on("error", () => {});
    socket.pipe(socket);
  });
  await new Promise<void>((resolve) => echo.listen(0, "127.0.0.1", resolve));
  fake.pods.set("etcd-0", (echo.address() as { port: number }).port);
});

afterEach(async () => {
  await forward.close();
  await api.stop();
  await new Promise((resolve) => echo.close(resolve));
});

/** Sends bytes to the pod and returns as many bytes of the answer. */
async function exchange(payload: Buffer): Promise<Buffer> {
  const stream = await forward.connect(pod, 2379, 2_000);
  stream.write(payload);
  const chunks: Buffer[] = [];
  for await (const chunk of stream) {
    chunks.push(chunk);
    if (Buffer.concat(chunks).length >= payload.length) break;
  }
  return Buffer.concat(chunks);
}

test("a forbidden port-forward names the missing right", async () => {
  fake.refusal = statusObject(
    403,
    'pods "etcd-0" is forbidden: User "ci" cannot get resource "pods/portforward" in API group ""',
  );
  await expect(forward.connect(pod, 2379, 2000)).rejects.toThrow(
    /Forbidden \(403\): a port-forward needs the verbs get and create on the resource pods\/portforward\. .*stacks\/rbac\.yaml/,
  );
});

const page = (status: number) => ({ status, type: "text/html", body: "<html>Not now</html>" });
const plain = (status: number, body: string) => ({ status, type: "text/plain; charset=utf-8", body });

describe.each([
  ["status", (etcd) => etcd.status(pod, 2000)],
  ["the metrics", (etcd) => etcd.identity(pod, 2000)],
  ["the served certificate", (etcd) => etcd.servedCertificate(pod, 2379, undefined, 2000)],
])("a refused read of %s", (_, read) => {
  async function countsAgainstMember(refusal): Promise<boolean> {
    fake.refusal = refusal;
    const error = await read(new EtcdAdapter(forward)).catch((thrown) => thrown);
    expect(error.message).toContain(`answers ${refusal.status}`);
    return expected(error, "no-answer", "unreached").kind === "no-answer";
  }

  test.each([
    ...[200, 302, 403, 404, 500, 502, 503, 504].map((status) => [`a proxy's page with ${status}`, page(status)]),
    ["a proxy that drops the upgrade", statusObject(400, "Upgrade request required")],
    ["an API server that shuts down", plain(503, "The apiserver is shutting down, please try again later.")],
    ["a policy against port-forwards", statusObject(403, 'admission webhook "policy" denied the request')],
    ["an expired token", statusObject(401, "Unauthorized")],
  ])("says nothing about the member: %s", async (_, refusal) => {
    expect(await countsAgainstMember(refusal)).toBe(false);
  });

  test("names a missing right", async () => {
    fake.refusal = statusObject(403, 'User "u" cannot get resource "pods/portforward"');
    await expect(read(new EtcdAdapter(forward))).rejects.toMatchObject({ kind: "forbidden" });
  });

  test.each([
    ["a node that is down", statusObject(500, "error dialing backend: no route to host")],
    ["a node that a tunnel does not reach", statusObject(503, "error trying to reach service")],
    ["a pod without a node", statusObject(400, "pod etcd-0 does not have a host assigned")],
    ["a pod that the kubelet does not know", plain(404, "pod does not exist")],
    ["a pod that does not run", plain(500, "sandbox container is not running")],
  ])("counts against the member: %s", async (_, refusal) => {
    expect(await countsAgainstMember(refusal)).toBe(true);
  });
});

test("bytes arrive complete, and every connection has its own port-forward", async () => {
  const payload = Buffer.alloc(300_000, "etcd");
  expect((await exchange(payload)).equals(payload)).toBe(true);
  expect((await exchange(Buffer.from("again"))).toString()).toBe("again");
  expect(fake.asked).toBe(2);
});

test("a call to a pod that does not exist says so", async () => {
  const absent = { ...pod, pod: "etcd-9" };
  await expect(forward.connect(absent, 2379, 2_000)).rejects.toThrow(TransportError);
  await expect(new EtcdAdapter(forward).status(absent, 2_000)).rejects.toMatchObject({
    code: "UNAVAILABLE",
    message: expect.stringMatching(/etcd-9: status: .*pod db\/etcd-9, port 2379: .*404/),
  });
});

test("a pod's port without a listener is reported as unreachable", async () => {
  fake.pods.set("etcd-0", await freePort());
  const stream = await forward.connect(pod, 2379, 1_000);
  const error = await new Promise((resolve) => stream.on("error", resolve));
  expect(error).toBeInstanceOf(TransportError);
  expect((error as Error).message).toContain("ECONNREFUSED");
  const etcd = new EtcdAdapter(forward);
  expect(await etcd.probe(pod, 2_000)).toBe("unreachable");
  expect(await etcd.probe({ ...pod, scheme: "https" }, 2_000)).toBe("unreachable");
  await expect(etcd.status(pod, 2_000)).rejects.toMatchObject({ message: expect.stringContaining("ECONNREFUSED") });
  await expect(etcd.servedCertificate(pod, 2379, undefined, 2_000)).rejects.toMatchObject({ code: "UNAVAILABLE" });
});

test("a connection that breaks before the caller listens for errors is reported, too", async () => {
  class Broken extends DirectTransport {
    override async connect(): Promise<Duplex> {
      const stream = new PassThrough();
      stream.on("error", () => {});
      stream.destroy(new TransportError("nothing listens there"));
      await new Promise((resolve) => setImmediate(resolve));
      return stream;
    }
  }
  const etcd = new EtcdAdapter(new Broken());
  expect(await etcd.probe(pod, 2_000)).toBe("unreachable");
  expect(await etcd.probe({ ...pod, scheme: "https" }, 2_000)).toBe("unreachable");
  await expect(etcd.status(pod, 2_000)).rejects.toThrow("nothing listens there");
  await expect(etcd.servedCertificate(pod, 2379, undefined, 2_000)).rejects.toThrow("nothing listens there");
});

test("connecting through a silent API server fails at the time limit", async () => {
  fake.silent = true;
  const started = Date.now();
  await expect(forward.connect(pod, 2379, 300)).rejects.toThrow("no answer within 300 ms");
  expect(Date.now() - started).toBeLessThan(1_000);
});

test("close ends open connections and refuses new ones", async () => {
  const stream = await forward.connect(pod, 2379, 1_000);
  await forward.close();
  expect(stream.destroyed).toBe(true);
  await expect(forward.connect(pod, 2379, 1_000)).rejects.toThrow("closed");
});

describeWithEtcd("etcd behind a port-forward", () => {
  test("answers calls, also after a restart", async () => {
    const members = await testMembers(1);
    const etcd = new EtcdAdapter(forward);
    for (let start = 0; start < 2; start++) {
      const cluster = new TestCluster(members);
      cluster.start();
      fake.pods.set("etcd-0", members[0]!.clientPort);
      await eventually(() => etcd.memberList(pod, 2_000));
      expect(await etcd.probe(pod, 2_000)).toBe("accepted");
      expect(await etcd.probe({ ...pod, scheme: "https" }, 2_000)).toBe("refused");
      await cluster.stop();
      expect(await etcd.probe(pod, 2_000)).toBe("unreachable");
    }
  });
});
