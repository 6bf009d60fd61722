import { UNKNOWN } from "../../../../components/providers/base";
import { guardingMachines } from "../../../../components/providers/machines/guard";
import { markerOf } from "../../../../components/state/machines";
import { toWire } from "../../../../components/state/wire";
import { parseHosts } from "../../../../config";
import { Failure } from "../../../../engine/ports";

export const urnOf = (name: string, type = "cloud:index:Thing"): string => `urn:pulumi:dev::shop::${type}::${name}`;
const ROLLOUT = urnOf("etcd", "etcd:index:EtcdHosts$pulumi-nodejs:dynamic/etcd:HostRollout");

/** The inputs of HostRollout for hosts with these addresses. */
export function inputsOf(addresses: string[], machines?: object[], keys = {}) {
  const hosts = addresses.map((address, index) => ({ name: `etcd-${index}`, address }));
  const { spec, access } = parseHosts({ hosts, ...keys });
  return { resourceUrn: ROLLOUT, owner: "acme/shop/dev id", awaits: true, spec, access, machines };
}

/** The guard around a provider that accepts everything, with a state and members that a test can change. */
export class Guarded {
  /** Undefined: the state cannot be read. */
  entries: object[] | undefined = [];
  /** What HostRollout depends on in the state. */
  dependencies: string[] = [];
  dns: Record<string, string> = {};
  down: string[] = [];
  unreachable: string[] = [];
  empty: string[] = [];
  /** Default: the hosts. */
  voters: string[] | undefined;
  /** What the other checks find. */
  failures: string[] = [];
  #provider = this.#create();

  /** A new command. */
  retry(): void {
    this.#provider = this.#create();
  }

  /** The reasons against an update, one in each line. */
  async check(olds: object, news: object): Promise<string> {
    const { failures } = await this.#provider.check(toWire(olds), toWire({ dryRun: false, ...news }));
    return failures.map(({ reason }) => reason).join("\n");
  }

  /** As Pulumi asks before it deletes the machine with this index. */
  deleteFirst(last, index: number) {
    return this.ask(last, { [markerOf(index, last.spec.replicas)]: UNKNOWN });
  }

  /** What the inner provider is told about machines. */
  delete(last: object) {
    return this.#provider.delete("id", toWire(last));
  }

  ask(last: object, unknown: object) {
    return this.#provider.diff("id", toWire(last), toWire({ ...last, ...unknown }));
  }

  #create() {
    const inner = {
      check: async (_, inputs) => ({ inputs, failures: this.failures.map((reason) => ({ property: "", reason })) }),
      delete: async (_, outputs) => outputs.__deletable,
      diff: async () => ({ changes: false }),
    };
    return guardingMachines(inner as never, {
      state: async () =>
        this.entries &&
        ({ stack: "dev", entries: [...this.entries, { urn: ROLLOUT, dependencies: this.dependencies }] } as never),
      resolve: async (name) => (this.dns[name] ? [this.dns[name]] : []),
      open: (spec, access) => this.#ports(spec, access) as never,
    });
  }

  #ports(spec, access) {
    const reach = async (): Promise<string[]> => {
      const names = access.hosts.filter(({ gone }) => !gone).map(({ name }) => name);
      const silent = names.find((name) => this.unreachable.includes(name));
      if (silent) throw new Failure("no-answer", `${silent}: no connection`);
      return names;
    };
    const voters = this.voters ?? spec.hosts.members.map(({ name }) => name);
    const pod = (name: string) => ({ name, ordinal: 0, annotations: {}, ready: !this.down.includes(name) });
    return {
      members: { pods: async () => (await reach()).map(pod) },
      hosts: { survey: async () => (await reach()).map((name) => ({ name, hasData: !this.empty.includes(name) })) },
      etcd: { memberList: async () => voters.map((name) => ({ name, peerUrls: [], isLearner: false })) },
      clock: { sleep: async () => {}, monotonic: () => 0, now: () => 0 },
      close: async () => {},
    };
  }
}
