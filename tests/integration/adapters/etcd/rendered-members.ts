import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type EtcdSpec, memberHost, memberName } from "../../../../config";
import { peerScheme, type Stage } from "../../../../manifests";
import { flags } from "../../../../manifests/flags";
import { type EtcdBinary, findEtcd, kill } from "./etcd-process";
import { type Leaf, TestAuthority } from "./tls-material";

/** Members as processes with the flags that their pods would have, each on a loopback address of its own. */
export class RenderedMembers {
  readonly authority = new TestAuthority("rendered-members");
  readonly scraper: Leaf;
  /** The CAs that members accept. */
  trustFile = this.authority.caFile;
  readonly #folder = mkdtempSync(join(tmpdir(), "etcd-rendered-"));
  readonly crlFile = join(this.#folder, "revoked.crl");
  #processes = new Map<number, ChildProcess>();

  /** `addresses`: one for each member. */
  constructor(
    readonly spec: EtcdSpec,
    readonly addresses: string[],
    readonly binary: EtcdBinary = "etcd",
  ) {
    // Members dial each other from 127.0.0.1.
    const ips = ["127.0.0.1", ...addresses].map((ip) => `IP:${ip}`);
    const server = this.authority.issue("server", [`DNS:${memberHost(spec, 0)}`, ...ips]);
    this.scraper = this.authority.issue("metrics-exporter", []);
    mkdirSync(join(this.#folder, "tls"));
    writeFileSync(join(this.#folder, "tls", "tls.crt"), server.certificate);
    writeFileSync(join(this.#folder, "tls", "tls.key"), server.key, { mode: 0o600 });
  }

  /** Starts members without data, all on one stage. */
  start(stage: Stage): void {
    const data = mkdtempSync(join(this.#folder, "data-"));
    const initial = this.addresses.map((ip, ordinal) => `${this.#name(ordinal)}=${peerScheme(stage)}://${ip}:2380`);
    const env = { ETCD_INITIAL_CLUSTER: initial.join(","), ETCD_INITIAL_CLUSTER_STATE: "new" };
    for (const [ordinal, ip] of this.addresses.entries()) {
      const name = this.#name(ordinal);
      const tls = join(this.#folder, "tls");
      const place = {
        ...{ name, host: ip, listen: { client: [ip], peer: ip, metrics: ip } },
        ...{ dataDir: join(data, name), server: tls, peer: tls, trustFile: this.trustFile, crlFile: this.crlFile },
      };
      this.#processes.set(
        ordinal,
        spawn(findEtcd(this.binary)!, flags(this.spec, stage, place), { env, stdio: "ignore" }),
      );
    }
  }

  /** Kills one member, or all. */
  async stop(ordinal?: number): Promise<void> {
    const stopped = ordinal === undefined ? [...this.#processes.keys()] : [ordinal];
    await Promise.all(stopped.map((each) => kill(this.#processes.get(each))));
    for (const each of stopped) this.#processes.delete(each);
  }

  async remove(): Promise<void> {
    await this.stop();
    this.authority.remove();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #name(ordinal: number): string {
    return memberName(this.spec, ordinal);
  }
}
