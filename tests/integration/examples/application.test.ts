import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Etcd3 } from "etcd3";
import { Authority } from "../../simulation/world/pki";
import { describeWithEtcd, eventually, TestCluster, type TestMember, testMembers } from "../adapters/etcd/etcd-process";

const APPLICATION = join(__dirname, "../../../examples/application");

/** The clients of the example. `.ci/run` builds the one in Go. */
const CLIENTS: Record<string, string[]> = {
  node: [process.execPath, join(APPLICATION, "node", "main.ts")],
  ...(process.env.PULUMI_ETCD_APPLICATION && { go: [process.env.PULUMI_ETCD_APPLICATION] }),
};

/** A member that only accepts clients with a certificate of this CA, and the files of such a client. */
class Server {
  readonly #folder = mkdtempSync(join(tmpdir(), "etcd-tls-"));
  readonly #cluster: TestCluster;
  readonly #reader: Etcd3;
  readonly #files: Record<string, string>;

  constructor(anchor: "root" | "intermediate", member: TestMember) {
    const root = Authority.root(`for ${anchor}`);
    const ca = anchor === "root" ? root : root.intermediate("middle");
    const server = ca.issue("server", { names: { dnsNames: ["reader"], ipAddresses: ["127.0.0.1"] } });
    const client = ca.issue("client");
    this.#files = { "ca.crt": ca.certificate, "tls.crt": client.certificate, "tls.key": client.key };
    const own = { cert: server.certificate, key: server.key, "trusted-ca": ca.certificate };
    const flags = Object.entries(own).map(([file, pem]) => {
      writeFileSync(join(this.#folder, file), pem);
      return `--${file}-file=${join(this.#folder, file)}`;
    });
    this.#cluster = new TestCluster([member], [...flags, "--client-cert-auth"], { client: "https", peer: "http" });
    const credentials = {
      rootCertificate: Buffer.from(root.certificate + ca.certificate),
      certChain: Buffer.from(client.certificate),
      privateKey: Buffer.from(client.key),
    };
    const grpcOptions = { "grpc.ssl_target_name_override": "reader" };
    this.#reader = new Etcd3({ hosts: `https://127.0.0.1:${member.clientPort}`, credentials, grpcOptions });
  }

  /** Replaces the files in a folder one after the other. */
  writeFiles(folder: string): void {
    for (const [name, text] of Object.entries(this.#files)) writeFileSync(join(folder, name), text);
  }

  start(): void {
    this.#cluster.start();
  }

  /** Waits until every client has written. */
  async expectWrites(): Promise<void> {
    await eventually(async () => {
      const writers = new Set(Object.values(await this.#reader.getAll().prefix("orders/").strings()));
      expect([...writers].sort()).toEqual(Object.keys(CLIENTS).sort());
    }, 30_000);
  }

  async remove(): Promise<void> {
    this.#reader.close();
    await this.#cluster.stop();
    rmSync(this.#folder, { recursive: true });
  }
}

describeWithEtcd("the application of examples/application", () => {
  const folder = mkdtempSync(join(tmpdir(), "etcd-application-"));
  const clients: ChildProcess[] = [];
  const servers: Server[] = [];

  afterAll(async () => {
    for (const client of clients) client.kill("SIGKILL");
    await Promise.all(servers.map((server) => server.remove()));
    rmSync(folder, { recursive: true });
  });

  test("goes on writing with new CAs and certificates, without a restart", async () => {
    const [member] = await testMembers(1);
    const [first, second] = [new Server("root", member!), new Server("intermediate", member!)];
    servers.push(first, second);
    first.writeFiles(folder);
    first.start();
    const env = { ETCD_ENDPOINTS: `https://127.0.0.1:${member!.clientPort}`, ETCD_CREDENTIALS: folder };
    for (const [command, ...args] of Object.values(CLIENTS)) {
      clients.push(spawn(command!, args, { env: { ...process.env, ...env }, stdio: "ignore" }));
    }
    await first.expectWrites();
    await servers.shift()!.remove();
    second.start();
    second.writeFiles(folder);
    await second.expectWrites();
    expect(clients.map(({ exitCode }) => exitCode)).toEqual(clients.map(() => null));
  }, 90_000);
});
