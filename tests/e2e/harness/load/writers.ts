import { existsSync, mkdirSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { EtcdUser, RetryPolicy, Scheme, WriterConfig } from "../../writer/config";
import type { WriteEvent, WriterSummary } from "../../writer/ledger";
import { inPodNetwork } from "../cluster/client-pod";
import { repository } from "../cluster/environment";
import { eventually } from "../eventually";
import { BackgroundCommand, tail } from "../program/command";
import type { Scenario } from "../scenario";
import { type ApplicationResult, type HolderRecord, judgeApplication, renewingHolders } from "./application";
import type { CredentialFiles } from "./credentials";
import { etcdWriter } from "./etcd-writer";
import { type LeaderSample, parseSamples } from "./leadership";
import { followPodAddresses, writePodAddresses } from "./pod-addresses";

/** Ends clients whose test run was killed. */
const MAX_SECONDS = 15 * 60;
const WRITES_PER_SECOND = 40;

/** Further Go clients without retries. With several connections to a Service, they reach several members. */
export const BUSY_WRITERS = {
  steady: { ratePerSecond: 1000, connections: 6 },
  bursts: { ratePerSecond: 400, burst: 200, connections: 6 },
};

type WriterName = "go" | "node" | "http" | keyof typeof BUSY_WRITERS;
type ClientName = WriterName | "leader" | "hold";

/** Retries of the Node client: for ten seconds in total. */
export const RETRIES: RetryPolicy = { attemptMs: 1000, pauseMs: 50, overallMs: 10_000, eitherScheme: false };

export interface ClientSettings {
  members: { name: string; address: string }[];
  endpoints?: WriterConfig["endpoints"];
  credentials: CredentialFiles;
  /** Adds a client of etcd's HTTP gateway, which has these settings of its own. */
  gateway?: Pick<WriterConfig, "endpoints" | "credentials" | "user"> | undefined;
  onlyGo?: boolean | undefined;
  hangsUp?: boolean;
  busy?: boolean | undefined;
  /** Required if etcd's authentication is on. */
  user?: EtcdUser;
  start: Scheme;
  destination: Scheme;
  retry: RetryPolicy;
}

export interface WriterResult extends WriterSummary {
  name: WriterName;
  acknowledgedKeys: string[];
  failures: WriteEvent[];
  longestAnsweredMs: number;
}

/** The clients that run during a change: two that write, one that holds leases and watches, and one that samples the leader. */
export class Clients {
  readonly #scenario: Scenario;
  readonly #settings: ClientSettings;
  readonly #folder: string;
  readonly #runFile: string;
  readonly #prefix: string;
  readonly #commands = new Map<ClientName, BackgroundCommand>();
  readonly #ended = new AbortController();
  #following: Promise<void> | undefined;
  #heartbeat: NodeJS.Timeout | undefined;

  constructor(scenario: Scenario, settings: ClientSettings, folder: string, prefix: string) {
    this.#scenario = scenario;
    this.#settings = settings;
    this.#folder = folder;
    this.#runFile = join(folder, "run");
    this.#prefix = prefix;
  }

  get #writers(): WriterName[] {
    const usual: WriterName[] = this.#settings.onlyGo ? ["go"] : ["go", "node"];
    if (this.#settings.gateway) usual.push("http");
    return this.#settings.busy ? [...usual, "steady", "bursts"] : usual;
  }

  /** Starts the clients, and waits until each has logged something and all leases are held. */
  async start(): Promise<void> {
    mkdirSync(this.#folder, { recursive: true });
    writeFileSync(this.#runFile, "");
    this.#heartbeat = setInterval(() => utimesSync(this.#runFile, new Date(), new Date()), 3000);
    this.#heartbeat.unref();
    const inPod = await inPodNetwork(this.#scenario);
    const addresses = this.#file("addresses", "json");
    await writePodAddresses(this.#scenario, addresses);
    this.#following = followPodAddresses(this.#scenario, addresses, this.#ended.signal);
    const names: ClientName[] = [...this.#writers, "leader", "hold"];
    for (const name of names) this.#commands.set(name, this.#run(name, inPod));
    for (const name of names) await eventually(`the ${name} client to work`, 30_000, () => this.#works(name));
  }

  async stop(): Promise<{ writers: WriterResult[]; samples: LeaderSample[]; application: ApplicationResult }> {
    await this.#end();
    for (const [name, command] of this.#commands) {
      if (command.code !== 0)
        throw new Error(`the ${name} client ended with code ${command.code}: ${tail(command.output)}`);
    }
    return {
      writers: this.#writers.map((name) => this.#result(name)),
      samples: parseSamples(readFileSync(this.#file("leader", "log"), "utf8")),
      application: judgeApplication(this.#holderRecords()),
    };
  }

  /** Stops the clients after a failure, whatever their state. */
  async abandon(): Promise<void> {
    await this.#end();
  }

  async #end(): Promise<void> {
    clearInterval(this.#heartbeat);
    rmSync(this.#runFile, { force: true });
    // Writes in flight may use up all their retries, and watches have 30 s to catch up.
    const graceMs = Math.max(this.#settings.retry.overallMs, 30_000) + 15_000;
    await Promise.all([...this.#commands.values()].map((command) => command.end(graceMs)));
    this.#ended.abort();
    await this.#following;
  }

  #run(name: ClientName, inPod: string[]): BackgroundCommand {
    const compilerOptions = JSON.stringify({ module: "commonjs", moduleResolution: "bundler" });
    // ts-node cannot require the guide's ES module, but Node can.
    const tsNode = { TS_NODE_COMPILER_OPTIONS: compilerOptions, TS_NODE_IGNORE: "node_modules/,[.]mts$" };
    const env = { ...this.#scenario.environment.variables, ...tsNode };
    return new BackgroundCommand(
      [...inPod, ...programOf(name), this.#configure(name)],
      env,
      this.#file(name, "output"),
    );
  }

  #configure(name: ClientName): string {
    const { busy, gateway, onlyGo: _, ...settings } = this.#settings;
    const config: WriterConfig = {
      ...settings,
      ...(name === "http" && { ...gateway, overHttp: true }),
      pods: this.#file("addresses", "json"),
      prefix: `${this.#prefix}${name}/`,
      ratePerSecond: WRITES_PER_SECOND,
      ...((name === "steady" || name === "bursts") && BUSY_WRITERS[name]),
      // The failures of busy clients are judged by their distance from a handover.
      ...(busy && { sampleMs: 50 }),
      log: this.#file(name, "log"),
      summary: this.#file(name, "summary"),
      runFile: this.#runFile,
      maxSeconds: MAX_SECONDS,
    };
    const path = this.#file(name, "json");
    writeFileSync(path, JSON.stringify(config, undefined, 2));
    return path;
  }

  #file(name: string, extension: string): string {
    return join(this.#folder, `${name}.${extension}`);
  }

  #works(name: ClientName): boolean {
    const command = this.#commands.get(name);
    if (command?.code !== undefined) {
      throw new Error(`it ended with code ${command.code}: ${tail(command.output)}`);
    }
    if (name === "hold") return renewingHolders(this.#holderRecords()) > this.#settings.members.length;
    const log = this.#file(name, "log");
    return existsSync(log) && statSync(log).size > 0;
  }

  #holderRecords(): HolderRecord[] {
    const lines = readFileSync(this.#file("hold", "log"), "utf8").split("\n");
    return lines.slice(0, -1).map((line) => JSON.parse(line) as HolderRecord);
  }

  #result(name: WriterName): WriterResult {
    const summary = JSON.parse(readFileSync(this.#file(name, "summary"), "utf8")) as WriterSummary;
    const events = readFileSync(this.#file(name, "log"), "utf8")
      .split("\n")
      .filter((line) => line.startsWith('{"key"'))
      .map((line) => JSON.parse(line) as WriteEvent);
    const acknowledgedKeys = events.filter((event) => event.ok).map((event) => event.key);
    const failures = events.filter((event) => !event.ok);
    if (acknowledgedKeys.length !== summary.acknowledged) {
      throw new Error(`${name}: the log has ${acknowledgedKeys.length} writes, the summary ${summary.acknowledged}`);
    }
    const longestAnsweredMs = events.reduce((longest, { ok, ms }) => (ok ? Math.max(longest, ms) : longest), 0);
    return { ...summary, name, acknowledgedKeys, failures, longestAnsweredMs };
  }
}

function programOf(name: ClientName): string[] {
  if (name === "leader" || name === "hold") return [etcdWriter, name];
  if (name !== "node" && name !== "http") return [etcdWriter, "write"];
  const tsNode = require.resolve("ts-node/register/transpile-only");
  return [process.execPath, "-r", tsNode, join(repository, "tests", "e2e", "writer", "main.ts")];
}
