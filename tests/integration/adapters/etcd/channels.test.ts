import { performance } from "node:perf_hooks";
import { setTimeout as sleep } from "node:timers/promises";
import { provider } from "../../../../components/providers/base";
import { EtcdAdapter, Memory } from "../../../../engine/adapters";
import { RoundTrip } from "../../../../engine/adapters/round-trip";
import { LineError, TransportError } from "../../../../engine/adapters/transport";
import { tolerate } from "../../../../engine/ports";
import { DirectTransport } from "../direct-transport";
import { describeWithEtcd, eventually, TestCluster, testMembers } from "./etcd-process";

jest.setTimeout(60_000);

const pod = { namespace: "db", pod: "etcd-0", uid: "first", host: "etcd-0", scheme: "http" };

describeWithEtcd("connections to a member", () => {
  let cluster: TestCluster;
  let direct: DirectTransport;
  let opened = [];
  let transport = {};
  let etcd: EtcdAdapter;

  beforeAll(async () => {
    const members = await testMembers(1);
    cluster = new TestCluster(members);
    cluster.start();
    direct = new DirectTransport(() => ({ host: "127.0.0.1", port: members[0].clientPort }));
    await eventually(() => new EtcdAdapter(direct).memberList(pod, 2000));
  });
  afterAll(() => cluster.stop());

  beforeEach(() => {
    opened = [];
    transport = {
      before: async () => {},
      async connect(...args) {
        await this.before();
        opened.push(await direct.connect(...args));
        return opened.at(-1);
      },
    };
    etcd = new EtcdAdapter(transport);
  });

  test("calls share one; a change after a pause and another pod of the same name do not", async () => {
    await Promise.all([etcd.status(pod, 5000), etcd.memberList(pod, 5000)]);
    await etcd.authentication(pod, 5000);
    await etcd.disarm(pod, "NOSPACE", 5000);
    expect(opened).toHaveLength(1);
    await sleep(2100);
    await etcd.disarm(pod, "NOSPACE", 5000);
    await etcd.status({ ...pod, uid: "second" }, 5000);
    expect(opened).toHaveLength(3);
  });

  test.each([
    ["breaks", (socket) => socket.destroy()],
    ["drops all answers", (socket) => socket.unpipe().resume()],
  ])("one that %s does not count against the member", async (_, fault) => {
    const { id } = await etcd.status(pod, 5000);
    fault(opened[0]);
    expect((await etcd.status(pod, 1500)).id).toBe(id);
  });

  test("metrics share one, too, until it breaks", async () => {
    const id = await etcd.identity(pod, 5000);
    await etcd.identity(pod, 5000);
    expect(opened).toHaveLength(1);
    opened[0].destroy();
    expect(await etcd.identity(pod, 5000)).toBe(id);
    await etcd.identity({ ...pod, uid: "second" }, 5000);
    expect(opened).toHaveLength(3);
  });

  test("reads of the metrics that begin together share one request", async () => {
    // A busy machine can pause this process between two of the calls.
    const now = jest.spyOn(performance, "now").mockReturnValue(performance.now());
    const reads = [etcd.identity(pod, 5000), etcd.peers(pod, 5000), etcd.roundTrips(pod, 5000)];
    await Promise.all(reads).finally(() => now.mockRestore());
    expect(opened).toHaveLength(1);
  });

  test("one that is in use has a successor before it is closed, and an idle one has none", async () => {
    const idle = { ...pod, uid: "idle" };
    await etcd.status(pod, 5000);
    await etcd.status(idle, 5000);
    await sleep(10_000);
    await etcd.status(pod, 5000);
    await sleep(11_000);
    transport.before = () => Promise.reject(new TransportError("no more connections"));
    expect((await etcd.status(pod, 5000)).errors).toEqual([]);
    expect(opened.map(({ destroyed }) => destroyed)).toEqual([true, true, false]);
  });

  test("deadlines grow with the round trip", async () => {
    transport.before = () => sleep(600);
    await expect(etcd.status(pod, 200)).rejects.toMatchObject({ code: "DEADLINE_EXCEEDED" });
    const roundTrip = new RoundTrip();
    roundTrip.note(300);
    transport.allowanceMs = roundTrip.allowanceMs;
    expect((await etcd.status(pod, 200)).errors).toEqual([]);
  });

  test.each([
    ["a line that fails twice is not noticed", LineError, 2, { inputs: { drift: [] }, failures: [] }],
    [
      "a line that keeps failing is no difference",
      LineError,
      9,
      { failures: [{ reason: expect.stringMatching(/is not known \(gone\)/) }] },
    ],
    ["a member that is down is one", TransportError, 1, { inputs: { drift: ["down"] }, failures: [] }],
  ])("in a preview, %s", async (_, Kind, times, expected) => {
    let left = times;
    transport.before = async () => {
      if (left-- > 0) throw new Kind("gone");
    };
    const view = etcd.remembering(new Memory());
    const check = async () => ({ drift: (await view.alarms(pod, 5000).catch(tolerate("no-answer"))) ?? ["down"] });
    expect(await provider(() => ({}), { check }).check({}, {})).toMatchObject(expected);
  });
});
