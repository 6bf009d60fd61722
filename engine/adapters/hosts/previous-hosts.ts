import type { HostSpec, HostsSpec } from "../../../config";
import { OWNER, placeIn } from "../../../manifests";
import { type DependentUnit, Failure, type LivePod } from "../../ports";
import { releaseScript } from "./data-scripts";
import type { Host } from "./host";

/** Includes the address, because the member's new machine may have the same name. */
export function previousPodName({ name, address }: HostSpec): string {
  return `${name}@${address}`;
}

/** The machine may be one of the current hosts, or may belong to another cluster by now. */
async function hasMemberOf(owner: string, host: Host): Promise<boolean> {
  const { record, nextText } = await host.state();
  const { member, address } = placeIn(nextText);
  return record?.[OWNER] === owner && member === host.name && address === host.place.address;
}

/** The hosts from the last update that were removed from the config. Any of them may be dead. */
export class PreviousHosts {
  /** Remembers failed hosts, so that a dead one costs only one timeout. */
  private readonly silent = new Map<string, Error>();

  constructor(
    readonly hosts: Host[],
    private readonly spec: HostsSpec,
  ) {}

  async pod(name: string): Promise<LivePod | undefined> {
    const read = async (host: Host): Promise<LivePod | undefined> => {
      const pod = await host.pod();
      return pod && { host: name, ...pod, name: previousPodName(host.place) };
    };
    return this.ask(name, read).catch(() => undefined);
  }

  async release(name: string, owner: string): Promise<void> {
    await this.ask(name, async (host) => {
      if (await hasMemberOf(owner, host)) await host.ssh.run(releaseScript(this.spec));
    });
  }

  dependents(name: string, owner: string): Promise<DependentUnit[]> {
    return this.ask(name, async (host) => ((await hasMemberOf(owner, host)) ? host.dependents() : []));
  }

  private async ask<T>(name: string, question: (host: Host) => Promise<T>): Promise<T> {
    const host = this.hosts.find((each) => each.name === name);
    if (!host) throw new Failure("other", "its SSH settings are not known", { code: "ETCD_HOST_UNREACHABLE" });
    if (this.silent.has(name)) throw this.silent.get(name);
    return question(host).catch((error: Error) => {
      this.silent.set(name, error);
      throw error;
    });
  }
}
