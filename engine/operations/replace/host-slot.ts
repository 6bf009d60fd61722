import { withoutToken } from "../../../config";
import { bootstrapIn, closedBootstrap, joiningBootstrap } from "../../../manifests";
import { type HostsCluster, isRegisteredAt, namedOrdinal, type Replacement } from "../../cluster";
import { deleteData } from "../../data";
import { type Members, notJoined, tryStop } from "../../members";
import type { HostFacts, LivePod, Member } from "../../ports";
import type { MemberSlot, VolumeByEntry } from "./slot";

/** A host that already has the member's files. Its unit exists only while a member may run there. */
export class HostSlot implements MemberSlot {
  private readonly name: string;
  private readonly ordinal: number;
  /** The member after its last exit. systemd restarts it, and the host gives no reason while it runs. */
  private lastExited: LivePod | undefined;

  constructor(
    private readonly cluster: HostsCluster,
    private readonly replacement: Replacement,
  ) {
    this.name = withoutToken(replacement.token);
    this.ordinal = namedOrdinal(cluster.spec, replacement);
  }

  async describe(): ReturnType<MemberSlot["describe"]> {
    return {};
  }

  /** True if the address has changed again since an interrupted update, or if the new machine was lost too. */
  async isStale(member: Member): Promise<boolean> {
    if (!isRegisteredAt(member, this.cluster.spec.hosts!.members[this.ordinal]!)) return true;
    if (!member.isLearner || member.clientUrls.length === 0) return false;
    const { hasData, memberId = member.id } = await this.facts();
    return !hasData || memberId !== member.id;
  }

  /** The data is deleted before the new member is added, so any data found afterwards belongs to the new member. */
  async volume(): Promise<VolumeByEntry> {
    const { hasData, isInstalled } = await this.facts();
    return (entry = "former") => (entry === "former" && (hasData || isInstalled) ? "old" : "new");
  }

  async previousPod(pods: LivePod[]): Promise<LivePod | undefined> {
    const { name, cluster } = this;
    return pods.find((pod) => pod.name === name && pod.ready) ?? cluster.ports.hosts.previousPod({ name });
  }

  close(): Promise<void> {
    return this.cluster.ports.hosts.writeBootstrap([this.name], closedBootstrap(this.cluster.spec));
  }

  /** Data is deleted only on request. On a new host, it is moved aside instead. */
  async deleteVolume(): Promise<string> {
    const { cluster, name } = this;
    const reason = this.replacement.reason === "new" ? "set-aside" : "replacement";
    return (
      (await tryStop(cluster, { reason: "removed", units: [name] })) ??
      (await deleteData({ reason, cluster, hosts: [name] })) ??
      "it was emptied a moment ago"
    );
  }

  async letJoin({ pods, members }: Members): Promise<string> {
    const { ports, spec } = this.cluster;
    const { bootstrap, isInstalled } = await this.facts();
    const wanted = joiningBootstrap(spec, this.ordinal, members);
    if (isInstalled && bootstrapIn(bootstrap)?.ETCD_INITIAL_CLUSTER === wanted.ETCD_INITIAL_CLUSTER) {
      const pod = pods.find(({ name }) => name === this.name);
      if (pod?.exit) this.lastExited = pod;
      return notJoined(this.lastExited ?? pod);
    }
    const problem = await tryStop(this.cluster, { reason: "learner", units: [this.name] });
    if (problem) return problem;
    await ports.hosts.writeBootstrap([this.name], wanted);
    await ports.hosts.start([this.name]);
    return notJoined(undefined);
  }

  private async facts(): Promise<HostFacts> {
    return (await this.cluster.ports.hosts.survey()).find(({ name }) => name === this.name)!;
  }
}
