import { hostSans, parseHosts } from "../../../config";
import type { EtcdSpec, HostAccess } from "../../../config/types";
import { openHosts } from "../../../engine/adapters/hosts";
import type { HostsRequest } from "../../../engine/hosts";
import type { HostsPorts } from "../../../engine/ports";
import { carryOutHosts, type EarlierHosts, type Outcome, type Preview, previewHosts } from "../../../engine/update";
import type { Leaf, TestAuthority } from "../../integration/adapters/etcd/tls-material";
import { recordedRestartDifference } from "../../previewed-restarts";

/** What a cluster of the tests needs of a host. */
interface ClusterHost {
  name: string;
  address: string;
  access: HostAccess;
  start(): Promise<void>;
  remove(): Promise<void>;
}

export interface Update {
  preview: Preview;
  outcome: Outcome;
}

/** Test hosts with a cluster, and the cluster's last inputs, which Pulumi would keep in its state. */
export class HostsCluster<Host extends ClusterHost> {
  earlier: EarlierHosts | undefined;
  #opened: (() => Promise<void>)[] = [];

  /** `common`: keys of every stack config. */
  constructor(
    readonly hosts: Host[],
    private readonly common: Record<string, unknown> = {},
  ) {}

  async start(): Promise<void> {
    await Promise.all(this.hosts.map((host) => host.start()));
  }

  async remove(): Promise<void> {
    await this.close();
    await Promise.all(this.hosts.map((host) => host.remove()));
  }

  async close(): Promise<void> {
    await Promise.all(this.#opened.splice(0).map((close) => close()));
  }

  /** The stack config for these hosts. */
  config(further: Record<string, unknown>): Record<string, unknown> {
    const hosts = this.hosts.map(({ name, address, access }) => {
      const { user, port, privateKeyFile, hostKey } = access;
      return { name, address, ssh: { user, port, privateKeyFile, hostKey } };
    });
    return { hosts, rollout: { stepTimeout: "3m" }, ...this.common, ...further };
  }

  /** New ports for every update, as in a new run of Pulumi. */
  ports(spec: EtcdSpec, further: Record<string, unknown> = {}): HostsPorts {
    const { access } = parseHosts(this.config(further));
    const { close, ...ports } = openHosts(spec, access);
    this.#opened.push(close);
    return { ...ports, report: { step: () => undefined } };
  }

  request(further: Record<string, unknown>, ca?: TestAuthority[], leaves: Record<string, Leaf> = {}): HostsRequest {
    const own = Object.keys(leaves) as ("server" | "peer" | "client")[];
    const { spec, access } = parseHosts(this.config(further), own.length > 0 ? own : ["server"]);
    const handed = Object.entries(leaves).map(([name, { certificate, key }]) => [name, { certificate, key }]);
    const pem = ca?.map((authority) => authority.ca).join("");
    return {
      spec,
      owner: "org/project/stack",
      holder: `test/${Math.random()}`,
      leaves: Object.fromEntries(handed),
      acceptChanges: access.acceptChanges,
      ...(pem && { ca: pem }),
    };
  }

  /** Preview and update, like `pulumi up`. `underWay`: a killed update's step, which may end before either sees it. */
  async up(
    request: HostsRequest,
    wrap: (ports: HostsPorts) => HostsPorts = (ports) => ports,
    underWay?: string,
  ): Promise<Update> {
    const preview = await this.preview(request);
    const outcome = await carryOutHosts(wrap(this.ports(request.spec)), request, this.earlier);
    this.earlier = { spec: request.spec, ...(request.ca !== undefined && { ca: request.ca }) };
    const own = (steps: string[]): string[] => steps.filter((step) => step !== underWay);
    expect(recordedRestartDifference(own(preview.plan), own(outcome.steps))).toBeUndefined();
    return { preview, outcome };
  }

  preview(request: HostsRequest): Promise<Preview> {
    return previewHosts(this.ports(request.spec), request, this.earlier);
  }

  /** The plan of an update with this request. */
  async plan(request: HostsRequest): Promise<string[]> {
    return (await this.preview(request)).plan;
  }

  leaf(authority: TestAuthority, name: string, members: { name: string; address: string }[] = this.hosts): Leaf {
    const { dnsNames, ipAddresses } = hostSans({ members });
    return authority.issue(name, [
      ...dnsNames.map((each) => `DNS:${each}`),
      ...ipAddresses.map((each) => `IP:${each}`),
    ]);
  }
}
