import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { parseHosts } from "../../../../config";
import type { HostsRequest } from "../../../../engine/hosts";
import { assertKnown, type Known } from "../../../e2e/harness/known-options";
import { findEtcd } from "../../../integration/adapters/etcd/etcd-process";
import { type Leaf, TestAuthority } from "../../../integration/adapters/etcd/tls-material";
import { HostsCluster } from "../../ssh/cluster";
import { type ClientWay, overTls } from "../../ssh/writer";
import { type Machine, machines } from "../../systemd/machine";
import { eventsIn, LOG, type ServiceEvent } from "./service-events";
import { HostUpdate } from "./update";

/** The state that an update asks for. */
export interface Goal {
  /** Which CA signs the certificates; absent: no TLS. */
  ca?: "first" | "second";
  /** Another value restarts all members. */
  restart?: string;
  /** How long an update waits for one step. Default: long enough for a loaded computer. */
  stepTimeout?: string;
}

export const GOAL_OPTIONS: Known<Goal> = { ca: true, restart: true, stepTimeout: true };

/** Three machines with systemd, and updates of the members on them. */
export class FaultyHosts extends HostsCluster<Machine> {
  readonly #authorities = { first: new TestAuthority("first-ca"), second: new TestAuthority("second-ca") };
  readonly #leaves = new Map<string, Leaf>();

  /** The state that the last successful update has asked for. */
  reached: Goal | undefined;

  constructor() {
    super(machines(3));
    const persistent = "[Journal]\nStorage=persistent\n";
    for (const host of this.hosts) host.write("/etc/systemd/journald.conf.d/persistent.conf", persistent);
  }

  get addresses(): string[] {
    return this.hosts.map(({ address }) => address);
  }

  override async remove(): Promise<void> {
    await super.remove();
    for (const authority of Object.values(this.#authorities)) authority.remove();
  }

  requestFor(goal: Goal): HostsRequest {
    assertKnown("a goal", goal, GOAL_OPTIONS);
    const { ca, restart, stepTimeout = "4m" } = goal;
    const config = {
      ...copiedBinary(),
      ...(ca && { tls: {} }),
      rollout: { stepTimeout, ...(restart !== undefined && { restart }) },
    };
    return ca ? this.request(config, [this.#authorities[ca]], { server: this.#leafOf(goal) }) : this.request(config);
  }

  /** How clients reach the members in this state. They trust both CAs. */
  wayTo(goal: Goal): ClientWay {
    if (!goal.ca) return { scheme: "http" };
    const { first, second } = this.#authorities;
    return { ...overTls(this.#authorities[goal.ca], this.#leafOf(goal)), ca: first.ca + second.ca };
  }

  /** Starts an update in a process of its own. */
  startUpdate(goal: Goal): HostUpdate {
    const { access } = parseHosts(this.config(copiedBinary()));
    const { earlier } = this;
    return new HostUpdate({ access, request: this.requestFor(goal), ...(earlier && { earlier }) });
  }

  events(): ServiceEvent[][] {
    return this.hosts.map((host) => eventsIn(host.inside(LOG)));
  }

  #leafOf({ ca = "first" }: Goal): Leaf {
    const name = `${ca}-server`;
    const issued = this.#leaves.get(name) ?? this.leaf(this.#authorities[ca], name);
    this.#leaves.set(name, issued);
    return issued;
  }
}

/** The etcd that an update copies to the hosts. */
function copiedBinary() {
  const file = findEtcd("etcd")!;
  const sha256 = createHash("sha256").update(readFileSync(file)).digest("hex");
  return { binary: { file, sha256 } };
}
