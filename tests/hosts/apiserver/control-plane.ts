import { Agent, request } from "node:https";
import { eventually, findEtcd } from "../../integration/adapters/etcd/etcd-process";
import { TestAuthority } from "../../integration/adapters/etcd/tls-material";
import type { Machine } from "../systemd/machine";

const TOKEN = "administrator";
const FOLDER = "/etc/kubernetes";

export interface Answer {
  status: number;
  body: string;
}

/** A kube-apiserver as people set it up by hand: a systemd service on a machine of the etcd cluster. */
export class ControlPlane {
  readonly #authority = new TestAuthority("Kubernetes");
  /** Keeps its connections, like every client of Kubernetes. */
  readonly #agent = new Agent({ keepAlive: true });

  constructor(readonly machine: Machine) {
    const leaf = this.#authority.issue("kube-apiserver", [`IP:${machine.address}`, "DNS:localhost", "IP:127.0.0.1"]);
    machine.write(`${FOLDER}/apiserver.crt`, leaf.certificate);
    machine.write(`${FOLDER}/apiserver.key`, leaf.key, 0o600);
    machine.write(`${FOLDER}/tokens.csv`, `${TOKEN},admin,admin,system:masters\n`, 0o600);
    machine.install("/usr/local/bin/kube-apiserver", process.env.PULUMI_ETCD_KUBE_APISERVER!);
    machine.install("/usr/local/bin/etcdctl", findEtcd()!.replace(/etcd$/, "etcdctl"));
  }

  /** @param etcdFlags the flags that the program prints */
  start(etcdFlags: string[]): Promise<void> {
    const flags = [
      ...etcdFlags,
      `--advertise-address=${this.machine.address}`,
      `--tls-cert-file=${FOLDER}/apiserver.crt`,
      `--tls-private-key-file=${FOLDER}/apiserver.key`,
      `--token-auth-file=${FOLDER}/tokens.csv`,
      "--authorization-mode=RBAC",
      "--service-cluster-ip-range=10.32.0.0/24",
      "--service-account-issuer=https://kubernetes.default.svc",
      `--service-account-key-file=${FOLDER}/apiserver.crt`,
      `--service-account-signing-key-file=${FOLDER}/apiserver.key`,
    ];
    const unit = [
      "[Service]",
      `ExecStart=/usr/local/bin/kube-apiserver ${flags.join(" ")}`,
      "Restart=on-failure",
      "RestartSec=5",
    ];
    this.machine.inside(`echo '${unit.join("\n")}' >/etc/systemd/system/kube-apiserver.service`);
    this.machine.inside("systemctl daemon-reload");
    return this.restart();
  }

  /** Restarts the service, and waits until it is ready. */
  async restart(): Promise<void> {
    this.machine.inside("systemctl restart kube-apiserver.service");
    await this.ready();
  }

  async ready(): Promise<void> {
    await eventually(async () => {
      const { status, body } = await this.call("GET", "/readyz?verbose");
      if (status !== 200) throw new Error(`kube-apiserver is not ready: ${body}`);
    }, 120_000);
  }

  /** Waits until the kube-apiserver says that it has lost its etcd. */
  async unready(): Promise<void> {
    await eventually(async () => {
      const { status, body } = await this.call("GET", "/readyz?verbose");
      if (!/^\[-\]etcd/m.test(body)) throw new Error(`kube-apiserver still has its etcd: ${status} ${body}`);
    }, 60_000);
  }

  /** The lines of its log in which it refuses a certificate of etcd, or etcd refuses its own. Each begins with its time. */
  refusedHandshakes(): string[] {
    const log = "journalctl --unit=kube-apiserver --output=short-unix";
    return this.machine.inside(`${log} | grep -E 'x509: |tls: ' | head -1000`).split("\n").filter(Boolean);
  }

  call(method: string, path: string, body?: object, timeoutMs = 5000): Promise<Answer> {
    const headers = { authorization: `Bearer ${TOKEN}`, "content-type": "application/json" };
    const options = {
      host: this.machine.address,
      port: 6443,
      ca: this.#authority.ca,
      agent: this.#agent,
      timeout: timeoutMs,
    };
    return new Promise((resolve, reject) => {
      const outgoing = request({ ...options, method, path, headers }, (answer) => {
        let text = "";
        answer.on("data", (chunk: Buffer) => {
          text += chunk;
        });
        answer.on("error", reject);
        answer.on("end", () => resolve({ status: answer.statusCode ?? 0, body: text }));
      });
      outgoing.on("timeout", () => outgoing.destroy(new Error("no answer in time")));
      outgoing.on("error", reject);
      outgoing.end(body && JSON.stringify(body));
    });
  }

  remove(): void {
    this.#agent.destroy();
    this.#authority.remove();
  }
}
