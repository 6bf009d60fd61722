import { once } from "node:events";
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { keyPair, TestHost } from "../../hosts/ssh/test-host";
import { freePort } from "../../integration/adapters/etcd/free-port";

/**
 * How a machine is replaced. `create-first`: at a new address. `delete-first`: at the same address. `stable`: the new machine is
 * created first and takes the address over, as with a DNS name; only its SSH port and host key differ.
 */
export type Order = "create-first" | "delete-first" | "stable";

/** Stands in for Hetzner's cloud and its Pulumi provider. Its servers are test hosts on loopback addresses. */
export class Cloud {
  /** By ID. */
  readonly machines = new Map<string, TestHost>();
  readonly deleted: TestHost[] = [];
  readonly #folder = mkdtempSync(join(tmpdir(), "etcd-cloud-"));
  readonly #server = createServer((request, response) => {
    json(request)
      .then((body) => (request.url === "/create" ? this.#create(body as Wanted) : this.#delete(body as { id: string })))
      .then(
        (answer) => response.end(JSON.stringify(answer)),
        (error) => response.writeHead(500).end(String(error)),
      );
  });
  /** The settings with which every machine is reached. */
  readonly ssh = { port: 0, privateKeyFile: join(this.#folder, "id") };
  #created = 0;

  /** `network`: the first three bytes of the addresses. */
  constructor(
    private readonly network: string,
    private readonly order: Order,
  ) {}

  /** Installs the package `@pulumi/hcloud` in a project. */
  async start(project: string): Promise<void> {
    const key = keyPair("ed25519");
    writeFileSync(this.ssh.privateKeyFile, key.private, { mode: 0o600 });
    writeFileSync(`${this.ssh.privateKeyFile}.pub`, key.public);
    this.ssh.port = await freePort();
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    const folder = join(project, "node_modules/@pulumi/hcloud");
    mkdirSync(folder, { recursive: true });
    const { port } = this.#server.address() as AddressInfo;
    writeFileSync(join(folder, "index.js"), providerSource(`http://127.0.0.1:${port}`, this.order));
  }

  /** The newest machine of each host. */
  newest(): TestHost[] {
    const byName = new Map([...this.machines.values()].map((machine) => [machine.name, machine]));
    return [...byName.values()].sort((a, b) => a.name.localeCompare(b.name));
  }

  async remove(): Promise<void> {
    this.#server.close();
    await Promise.all([...this.machines.values()].map((machine) => machine.remove()));
    rmSync(this.#folder, { recursive: true, force: true });
  }

  async #create({ name, userData }: Wanted): Promise<object> {
    const number = ++this.#created;
    const last = this.order === "create-first" ? number : Number(name.at(-1)) + 1;
    const machine = new TestHost(name, `${this.network}.${last}`);
    copyFileSync(`${this.ssh.privateKeyFile}.pub`, join(machine.folder, "ssh/authorized_keys"));
    if (this.order !== "stable") {
      machine.port = this.ssh.port;
      const { ssh_keys: keys } = JSON.parse(userData.split("\n")[1]!);
      writeFileSync(join(machine.folder, "ssh/host_ed25519"), keys.ed25519_private);
    }
    const id = `vm${number}`;
    this.machines.set(id, machine);
    await machine.start();
    const own = this.order === "stable" && { ssh: { port: machine.port, hostKey: machine.access.hostKey } };
    return { id, outs: { ipv4Address: machine.address, ...own } };
  }

  async #delete({ id }: { id: string }): Promise<object> {
    const machine = this.machines.get(id)!;
    this.machines.delete(id);
    this.deleted.push(machine);
    await machine.remove();
    return {};
  }
}

interface Wanted {
  name: string;
  userData: string;
}

function providerSource(url: string, order: Order): string {
  return `const pulumi = require("@pulumi/pulumi");
async function call(path, body) {
  const response = await fetch("${url}/" + path, { method: "POST", body: JSON.stringify(body) });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}
const provider = {
  async create(inputs) {
    const { id, outs } = await call("create", inputs);
    return { id, outs: { image: inputs.image, ...outs } };
  },
  diff: async (_id, olds, { image }) =>
    olds.image === image ? { changes: false } : { changes: true, replaces: ["image"], deleteBeforeReplace: ${order === "delete-first"} },
  delete: async (id) => void (await call("delete", { id })),
};
exports.Server = class extends pulumi.dynamic.Resource {
  constructor(name, args, opts) {
    super(provider, name, { ...args, name, ipv4Address: undefined, ssh: undefined }, opts, "hcloud", "Server");
  }
};
`;
}
