import { connect, createServer, type Server, type Socket } from "node:net";
import { TestCluster, type TestMember } from "../../integration/adapters/etcd/etcd-process";
import { freePort } from "../../integration/adapters/etcd/free-port";

/** Members on loopback whose peers and clients come through relays, so that the first of them can be cut off. */
export class RelayedCluster extends TestCluster {
  isCut = false;
  /** Whether the cut also silences the first member's clients, as the loss of its node does. */
  isSilent = false;
  readonly #servers: Server[] = [];
  readonly #flags = new Map<TestMember, string[]>();

  async startRelayed(hasHttpPort: boolean): Promise<void> {
    for (const member of this.members) {
      const port = await freePort();
      const http = hasHttpPort ? [`--listen-client-http-urls=https://127.0.0.1:${await freePort()}`] : [];
      this.#flags.set(member, [`--listen-peer-urls=http://127.0.0.1:${port}`, ...http]);
      this.#listen(member.peerPort, (socket) => {
        let isOfFirst = member === this.members[0];
        relay(socket, port, (chunk) => {
          isOfFirst ||= chunk.includes(`X-Peerurls: ${this.peerUrl(this.members[0]!)}\r`);
          return !(this.isCut && isOfFirst);
        });
      });
    }
    this.start();
  }

  /** The URL of an unlucky Service. It leads to the first member until the cut, twice after it, and then every third time. */
  async service(): Promise<string> {
    const port = await freePort();
    let turn = -1;
    this.#listen(port, (socket) => {
      const index = this.isCut ? Math.max(0, turn++) % this.members.length : 0;
      relay(socket, this.members[index]!.clientPort, () => !(index === 0 && this.isCut && this.isSilent));
    });
    return `https://localhost:${port}`;
  }

  override async stop(): Promise<void> {
    for (const server of this.#servers) server.close();
    await super.stop();
  }

  protected override flagsOf(member: TestMember): string[] {
    return [...this.flags, ...this.#flags.get(member)!];
  }

  #listen(port: number, accept: (socket: Socket) => void): void {
    this.#servers.push(createServer({ noDelay: true }, accept).listen(port, "127.0.0.1"));
  }
}

function relay(near: Socket, port: number, passes: (chunk: Buffer) => boolean): void {
  const far = connect({ port, host: "127.0.0.1", noDelay: true });
  const forward = (from: Socket, to: Socket): void => {
    from.on("data", (chunk: Buffer) => passes(chunk) && to.write(chunk));
    from.on("error", () => to.destroy()).on("close", () => to.end());
  };
  forward(near, far);
  forward(far, near);
}
