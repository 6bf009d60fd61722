import { join } from "node:path";
import { eventually } from "../eventually";
import { fetchCredentials } from "../load/credentials";
import { BackgroundCommand, runCommand } from "../program/command";

/** Somebody with a copy of the files in a Secret, who accepts the members under any CA. */
export class LeakedCopy {
  #watch;
  #timer;
  /** When its watch last got an event. */
  lastEventAt = 0;

  constructor(scenario, files, name) {
    Object.assign(this, { scenario, files, name });
  }

  static async of(scenario, secret, name = `leaked-${secret}`) {
    const { kube, namespace, folder } = scenario;
    const files = await fetchCredentials({ kube, namespace, clientSecrets: [secret] }, join(folder, name));
    return new LeakedCopy(scenario, files, name);
  }

  #etcdctl(address, ...args) {
    const tls = ["--insecure-skip-tls-verify", `--cert=${this.files.certificate}`, `--key=${this.files.key}`];
    return [...this.scenario.environment.inNetwork, "etcdctl", `--endpoints=${address}`, ...tls, ...args];
  }

  /** Watches through every member, so that it reads for as long as any of them lets it. Others must be writing. */
  async watch(prefix) {
    const { members, environment, folder } = this.scenario;
    const urls = members.map(({ address }) => `https://${address}`).join();
    const command = this.#etcdctl(urls, "watch", "--prefix", prefix);
    this.#watch = new BackgroundCommand(command, environment.variables, join(folder, `${this.name}.log`));
    let seen = 0;
    this.#timer = setInterval(() => {
      const last = this.#watch.output.lastIndexOf("PUT\n") + 1;
      if (last > seen) [seen, this.lastEventAt] = [last, Date.now()];
    }, 200);
    await eventually("the first event of the copy's watch", 30_000, async () => seen > 0);
  }

  stop() {
    clearInterval(this.#timer);
    this.#watch?.kill();
  }

  /** The members that answer a read. */
  async readableThrough(key) {
    const { members, environment } = this.scenario;
    const answers = members.map(async ({ name, address }) => {
      const command = this.#etcdctl(`https://${address}`, "--command-timeout=3s", "get", key);
      return (await runCommand(command, { env: environment.variables, timeoutMs: 30_000 })).code === 0 ? [name] : [];
    });
    return (await Promise.all(answers)).flat();
  }
}
