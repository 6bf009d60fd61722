import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { KubeObject } from "../../../manifests";
import { kill } from "../adapters/etcd/etcd-process";
import { freePort } from "../adapters/etcd/free-port";

// biome-ignore lint/suspicious/noExplicitAny: rendered JSON of many shapes
type Json = any;

/** `make test-monitoring` sets it. */
const program = process.env.PULUMI_ETCD_PROMETHEUS;

/** `describe`; skipped outside of `make test-monitoring`. */
export function describeWithPrometheus(name: string, body: () => void): void {
  if (program) describe(name, body);
  else describe.skip(`${name} [skipped: use \`make test-monitoring\`]`, body);
}

export interface Sample {
  metric: Record<string, string>;
  value: [time: number, value: string];
}

/** A Prometheus with the configuration that the Prometheus Operator makes of a PodMonitor and a PrometheusRule. */
export class Prometheus {
  readonly #folder = mkdtempSync(join(tmpdir(), "etcd-prometheus-"));
  #process: ChildProcess | undefined;
  #url = "";
  #log = "";

  /**
   * `objects`: the Secrets and ConfigMaps that the PodMonitor names, as `NAME/KEY`. `pods`: address by name. All rules
   * are evaluated every second, and alerts fire a second after their condition.
   */
  async start(
    [monitor, rule]: KubeObject[],
    objects: Record<string, string>,
    ports: Record<string, number>,
    pods: Record<string, string>,
  ): Promise<void> {
    for (const [path, content] of Object.entries(objects)) this.#write(join("objects", path), content);
    const groups = JSON.stringify((rule!.spec as Json).groups).replace(/"for":"\w+"/g, '"for":"1s"');
    this.#write("rules.yml", `{"groups":${groups}}`);
    this.#write("prometheus.yml", JSON.stringify(this.#config(monitor!, ports, pods)));
    const address = `127.0.0.1:${await freePort()}`;
    this.#url = `http://${address}`;
    this.#process = spawn(
      program!,
      [
        `--config.file=${join(this.#folder, "prometheus.yml")}`,
        `--storage.tsdb.path=${join(this.#folder, "data")}`,
        `--web.listen-address=${address}`,
        "--log.level=warn",
      ],
      { stdio: ["ignore", "ignore", "pipe"] },
    );
    this.#process.stderr?.on("data", (chunk: Buffer) => {
      this.#log = (this.#log + chunk).slice(-4000);
    });
  }

  async query(query: string): Promise<Sample[]> {
    return (await this.#get(`/api/v1/query?query=${encodeURIComponent(query)}`)).result;
  }

  /** Every rule: its name, and why it cannot be evaluated; empty if it can. */
  async rules(): Promise<{ name: string; health: string; lastError?: string }[]> {
    return (await this.#get("/api/v1/rules")).groups.flatMap(({ rules }: Json) => rules);
  }

  async firing(): Promise<{ labels: Record<string, string>; annotations: Record<string, string> }[]> {
    return (await this.#get("/api/v1/alerts")).alerts.filter(({ state }: Json) => state === "firing");
  }

  async remove(): Promise<void> {
    await kill(this.#process);
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #config({ metadata, spec }: KubeObject, ports: Record<string, number>, pods: Record<string, string>): Json {
    const [{ port, scheme = "http", tlsConfig, interval }] = (spec as Json).podMetricsEndpoints;
    const file = ({ name, key }: Json) => join(this.#folder, "objects", name, key);
    return {
      global: { evaluation_interval: "1s" },
      rule_files: [join(this.#folder, "rules.yml")],
      scrape_configs: [
        {
          ...{ job_name: `${metadata.namespace}/${metadata.name}`, scheme, scrape_interval: interval },
          tls_config: tlsConfig && {
            ca_file: file(tlsConfig.ca.configMap),
            cert_file: file(tlsConfig.cert.secret),
            key_file: file(tlsConfig.keySecret),
            server_name: tlsConfig.serverName,
          },
          static_configs: Object.entries(pods).map(([pod, address]) => ({
            targets: [`${address}:${ports[port]}`],
            labels: { namespace: metadata.namespace, pod, container: "etcd", endpoint: port },
          })),
        },
      ],
    };
  }

  async #get(path: string): Promise<Json> {
    const answer = await fetch(this.#url + path).catch((error: Error) => {
      throw new Error(`Prometheus does not answer: ${error.message}\n${this.#log}`);
    });
    const { data, error } = (await answer.json()) as Json;
    if (error) throw new Error(`Prometheus refuses ${decodeURIComponent(path)}: ${error}`);
    return data;
  }

  #write(name: string, content: string): void {
    const path = join(this.#folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content);
  }
}

/** Runs a unit test of promtool. Returns what it prints about failures. */
export function promtool(rule: KubeObject, test: { interval: string }): string {
  const folder = mkdtempSync(join(tmpdir(), "etcd-promtool-"));
  writeFileSync(join(folder, "rules.yml"), JSON.stringify(rule.spec));
  writeFileSync(
    join(folder, "test.yml"),
    JSON.stringify({ rule_files: ["rules.yml"], evaluation_interval: test.interval, tests: [test] }),
  );
  const tool = join(dirname(program!), "promtool");
  const { status, stdout, stderr } = spawnSync(tool, ["test", "rules", "test.yml"], {
    cwd: folder,
    encoding: "utf8",
    timeout: 60_000,
  });
  rmSync(folder, { recursive: true, force: true });
  return status === 0 ? "" : `promtool ended with ${status}: ${stdout}${stderr}`;
}
