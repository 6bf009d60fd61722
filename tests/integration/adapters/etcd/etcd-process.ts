import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import type { PodAddress } from "../../../../engine/ports";
import { freePort } from "./free-port";

/** The etcd of the default release, and of the releases before it. */
export type EtcdBinary = "etcd" | "etcd-3.6" | "etcd-3.5";

/** For slow tests: a release runs them on every minor version, and `.ci/run` on the newest. */
export const RELEASES: EtcdBinary[] = process.env.PULUMI_ETCD_E2E_FULL ? ["etcd", "etcd-3.6", "etcd-3.5"] : ["etcd"];

/**
 * Path of the etcd to test with: `ETCD_BINARY`, which `.ci/run` sets, or the one on PATH. The variables for older
 * releases are `ETCD_BINARY_3_6` and `ETCD_BINARY_3_5`.
 */
export function findEtcd(name: EtcdBinary = "etcd"): string | undefined {
  const given = process.env[name.replace(/^etcd/, "ETCD_BINARY").replace(/[-.]/g, "_")];
  if (given) return given;
  const folders = (process.env.PATH ?? "").split(delimiter);
  return folders.map((folder) => join(folder, name)).find((path) => existsSync(path));
}

/** `describe`; skipped, with the reason in the title, if there is no such binary. */
export function describeWithEtcd(name: string, body: () => void, binary: EtcdBinary = "etcd"): void {
  if (findEtcd(binary)) describe(name, body);
  else describe.skip(`${name} [skipped: no binary ${binary} on PATH or in ETCD_BINARY]`, body);
}

export interface TestMember extends PodAddress {
  clientPort: number;
  peerPort: number;
  metricsPort: number;
}

export async function testMembers(count: number): Promise<TestMember[]> {
  return Promise.all(
    Array.from({ length: count }, async (_, ordinal) => ({
      namespace: "db",
      pod: `etcd-${ordinal}`,
      host: `etcd-${ordinal}.etcd-pods.db.svc.cluster.local`,
      clientPort: await freePort(),
      peerPort: await freePort(),
      metricsPort: await freePort(),
    })),
  );
}

/** Kills a process that this one has started, and waits for its end. */
export async function kill(child: ChildProcess | undefined): Promise<void> {
  if (!child || child.exitCode !== null || child.signalCode !== null) return;
  child.kill("SIGKILL");
  await new Promise((resolve) => child.once("exit", resolve));
}

/** A cluster of etcd processes on loopback. */
export class TestCluster {
  readonly #folder = mkdtempSync(join(tmpdir(), "etcd-adapter-"));
  readonly #processes: ChildProcess[] = [];
  #reportEnd!: (error: Error) => void;
  /** Gets the last words of the first member that ends. */
  readonly ended = new Promise<Error>((resolve) => {
    this.#reportEnd = resolve;
  });

  constructor(
    readonly members: TestMember[],
    readonly flags: string[] = [],
    readonly scheme: { client: string; peer: string } = { client: "http", peer: "http" },
    readonly binary: EtcdBinary = "etcd",
  ) {}

  start(): void {
    for (const member of this.members) this.#run(member, "new");
  }

  /** Starts a member that the cluster has as a learner. */
  join(member: TestMember): void {
    this.members.push(member);
    this.#run(member, "existing");
  }

  /** Stops a member, lets `meanwhile` change its database file, and starts it again, on another release if given. */
  async restart(member: TestMember, meanwhile?: (file: string) => void, binary?: EtcdBinary): Promise<void> {
    const child = this.#processes.findLast(({ spawnargs }) => spawnargs[2] === member.pod)!;
    child.kill("SIGTERM");
    await new Promise((resolve) => child.once("exit", resolve));
    meanwhile?.(join(this.#folder, member.pod, "member/snap/db"));
    this.#run(member, "existing", binary);
  }

  peerUrl({ peerPort }: TestMember): string {
    return `${this.scheme.peer}://127.0.0.1:${peerPort}`;
  }

  dataDir({ pod }: TestMember): string {
    return join(this.#folder, pod);
  }

  protected flagsOf(_member: TestMember): string[] {
    return this.flags;
  }

  #run(member: TestMember, state: "new" | "existing", binary = this.binary): void {
    const initial = this.members.map((each) => `${each.pod}=${this.peerUrl(each)}`).join(",");
    const peerUrl = this.peerUrl(member);
    const clientUrl = `${this.scheme.client}://127.0.0.1:${member.clientPort}`;
    const args = [
      ...["--name", member.pod, "--data-dir", this.dataDir(member)],
      ...["--initial-cluster", initial, "--initial-cluster-state", state],
      ...["--listen-client-urls", clientUrl, "--advertise-client-urls", clientUrl],
      ...["--listen-peer-urls", peerUrl, "--initial-advertise-peer-urls", peerUrl],
      ...["--listen-metrics-urls", `http://127.0.0.1:${member.metricsPort}`],
      ...["--log-level", "error", "--heartbeat-interval", "50", "--election-timeout", "500", ...this.flagsOf(member)],
    ];
    const child = spawn(findEtcd(binary)!, args, { stdio: ["ignore", "ignore", "pipe"] });
    let log = "";
    child.stderr.on("data", (chunk) => {
      log = (log + chunk).slice(-20_000);
    });
    child.on("close", () => this.#reportEnd(new Error(`${member.pod} has ended:\n${log}`)));
    this.#processes.push(child);
  }

  /** Keeps their data. */
  async kill(): Promise<void> {
    await Promise.all(this.#processes.map(kill));
  }

  async stop(): Promise<void> {
    await this.kill();
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

export async function eventually<T>(attempt: () => Promise<T>, timeoutMs = 20_000): Promise<T> {
  const giveUpAt = Date.now() + timeoutMs;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (Date.now() > giveUpAt) throw error;
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }
}
