import { eventually } from "../harness";
import type { ObjectSpec } from "../harness/cluster/kube";
import type { Reachable } from "../harness/load/etcdctl";
import { run } from "./run";

/** The folder of tools/clients/patroni.ts, as the node sees it. */
const ROOT = process.env.PULUMI_ETCD_PATRONI_ROOT;
const MOUNTED = ["/usr", "/lib", "/lib64", "/opt", "/etc/passwd"];
const CONFIG = "/tmp/patroni.yml";
const START_MS = 180_000;

const SUPERVISOR = `
  until [ -e ${CONFIG} ]; do sleep 1; done
  while :; do python3 -m patroni ${CONFIG} & echo $! > /tmp/pid; wait $!; sleep 1; done`;

export function withoutPatroni(): string | undefined {
  return ROOT ? undefined : "only `make test-e2e SUITE=applications` on the local cluster installs Patroni";
}

/** A pod with Patroni and PostgreSQL. The kubelet brings its certificates, because their timing decides a CA rotation. */
export class PatroniNode {
  constructor(
    private readonly cluster: Reachable,
    readonly name: string,
  ) {}

  /** `etcd3` is that section of Patroni's config. */
  async start(etcd3: object): Promise<void> {
    await this.cluster.kube.apply(podOf(this.cluster, this.name));
    await this.#kubectl("wait", "--for=condition=Ready", "--timeout=2m", `pod/${this.name}`);
    await this.#configure(etcd3);
    await this.awaitLoop();
  }

  /** Restarts Patroni alone, as soon as the pod has the certificates. */
  async restart(etcd3: object): Promise<void> {
    await eventually(`the files of ${this.name}`, START_MS, () => this.#shell("cd /etc/etcd; ls ca.crt tls.crt"));
    await this.#configure(etcd3);
    await this.#shell("pid=$(cat /tmp/pid); kill $pid; while kill -0 $pid; do sleep 1; done");
    await this.awaitLoop();
  }

  /** Waits for the next loop in which Patroni has reached etcd and found nothing to do. */
  async awaitLoop(): Promise<void> {
    const { length } = await this.log();
    await eventually(`a loop of Patroni on ${this.name}`, START_MS, async () => {
      const news = (await this.log()).slice(length);
      if (!news.includes("no action. I am")) throw new Error(news.slice(-2000));
      return true;
    });
  }

  patronictl(...args: string[]): Promise<string> {
    return this.#exec("python3", "/opt/bin/patronictl", "-c", CONFIG, ...args);
  }

  async sql(statement: string): Promise<string> {
    return (await this.#exec("psql", "--host=/tmp", "-Atqc", statement)).trim();
  }

  log(): Promise<string> {
    return this.#kubectl("logs", this.name);
  }

  async #configure(etcd3: object): Promise<void> {
    const address = await this.#kubectl("get", "pod", this.name, "--output=jsonpath={.status.podIP}");
    const config = JSON.stringify({ ...configOf(this.name, address), etcd3 });
    await this.#shell(`echo "$0" > ${CONFIG}.part; mv ${CONFIG}.part ${CONFIG}`, config);
  }

  #shell(script: string, ...args: string[]): Promise<string> {
    return this.#exec("/bin/sh", "-ec", script, ...args);
  }

  #exec(...command: string[]): Promise<string> {
    return this.#kubectl("exec", this.name, "--", ...command);
  }

  #kubectl(...args: string[]): Promise<string> {
    return run("kubectl", "--namespace", this.cluster.namespace, ...args);
  }
}

/** Sets no timing and no `failsafe_mode`. */
function configOf(name: string, address: string): object {
  const on = (port: number): object => ({ listen: `${address}:${port}`, connect_address: `${address}:${port}` });
  return {
    scope: "orders",
    name,
    restapi: on(8008),
    // Patroni replaces an empty dynamic config with the last one, which would undo the end of a pause.
    bootstrap: { dcs: { postgresql: { use_slots: true } } },
    postgresql: {
      ...on(5432),
      data_dir: "/tmp/data",
      parameters: { unix_socket_directories: "/tmp", jit: "off" },
      basebackup: { checkpoint: "fast" },
      pg_hba: ["local all all trust", "host all,replication all samenet trust"],
      authentication: { superuser: { username: "postgres" }, replication: { username: "replicator" } },
    },
  };
}

function podOf({ namespace, environment }: Reachable, name: string): ObjectSpec {
  const files = (...names: string[]): object[] => names.map((key) => ({ key, path: key }));
  const sources = [
    { configMap: { name: "etcd-trust-bundle", optional: true, items: files("ca.crt") } },
    { secret: { name: "etcd-client-patroni-cert", optional: true, items: files("tls.crt", "tls.key") } },
  ];
  const mounts = Object.entries({
    ...Object.fromEntries(MOUNTED.map((path) => [path, { hostPath: { path: `${ROOT}${path}` } }])),
    "/etc/etcd": { projected: { sources } },
    "/tmp": { emptyDir: { medium: "Memory" } },
  });
  const container = {
    name: "patroni",
    image: environment.shellImage,
    command: ["/bin/sh", "-c", SUPERVISOR],
    env: [
      { name: "PATH", value: "/usr/lib/postgresql/15/bin:/usr/bin:/bin" },
      { name: "PYTHONPATH", value: "/opt" },
      ...["username", "password"].map((key) => ({
        name: `PATRONI_ETCD3_${key.toUpperCase()}`,
        valueFrom: { secretKeyRef: { name: "etcd-patroni", key } },
      })),
    ],
    resources: { requests: { cpu: "50m" } },
    securityContext: { runAsUser: 999, runAsGroup: 999 },
    volumeMounts: mounts.map(([mountPath], index) => ({ name: `v${index}`, mountPath })),
  };
  const volumes = mounts.map(([, source], index) => ({ name: `v${index}`, ...source }));
  const spec = { containers: [container], volumes, terminationGracePeriodSeconds: 1 };
  return { apiVersion: "v1", kind: "Pod", metadata: { name, namespace }, spec };
}
