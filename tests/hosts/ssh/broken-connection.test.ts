import { once } from "node:events";
import { connect, createServer } from "node:net";
import { Client } from "ssh2";
import { Ssh } from "../../../engine/adapters/hosts/ssh";
import { describeWithHosts, TestHost } from "./test-host";

jest.setTimeout(30_000);

describeWithHosts("a host counts as unreachable if its SSH connection breaks", () => {
  const host = new TestHost("etcd-0", "127.0.0.1");
  let ssh: Ssh;
  let writesLeft: number;
  let ending: string;

  const forwards = jest.spyOn(Client.prototype, "forwardOut");
  const proxy = createServer((client) => {
    const server = connect(host.port, "127.0.0.1");
    server.on("error", () => {}).pipe(client);
    client.on("error", () => {}).on("close", () => server.destroy());
    client.on("data", (data) => (--writesLeft === 0 ? client[ending]() : server.write(data)));
  });

  beforeAll(() => Promise.all([host.start(), once(proxy.listen(0, "127.0.0.1"), "listening")]));
  afterEach(() => ssh.close());
  afterAll(() => {
    proxy.close();
    return host.remove();
  });

  const routes = [
    ["to the host", (port) => ({ port })],
    ["behind a jump host", (port) => ({ port, jumpHost: host.access })],
    ["to the jump host", (port) => ({ jumpHost: { ...host.access, port } })],
  ];

  describe.each(["end", "resetAndDestroy"].flatMap((how) => routes.map((each) => [how, ...each])))(
    "by %s, %s",
    (how, _, route) => {
      beforeEach(async () => {
        ending = how;
        writesLeft = Number.POSITIVE_INFINITY;
        ssh = new Ssh({ ...host.access, ...route(proxy.address().port) });
        // The channel stays open, so that the client has nothing more to send.
        await ssh.forward("127.0.0.1", host.port).then((channel) => channel.resume());
      });

      test.each([
        ["a session is opened", 1],
        ["a command is requested", 2],
        ["a script is sent", 3],
      ])("while %s", async (_, writes) => {
        writesLeft = writes;
        await expect(ssh.run("true\n")).rejects.toMatchObject({ failureCode: "ETCD_HOST_UNREACHABLE" });
        expect(await ssh.run("echo again\n")).toBe("again\n");
      });

      test("just before a port is forwarded", async () => {
        writesLeft = 1;
        const client = forwards.mock.contexts.at(-1);
        const forward = () => ssh.forward("127.0.0.1", 1).catch((error) => error.failureCode);
        const late = once(client, "end").then(forward, forward);
        expect(await Promise.all([forward(), late])).toEqual(["ETCD_HOST_UNREACHABLE", "ETCD_HOST_UNREACHABLE"]);
      });
    },
  );
});
