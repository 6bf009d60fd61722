import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { dirname, join } from "node:path";
import { UNKNOWN } from "../../../components/providers/base";
import { hosts as provider } from "../../../components/providers/hosts";
import { EngineReport } from "../../../components/providers/report";
import { fromWire, toWire } from "../../../components/state/wire";
import { parseHosts } from "../../../config";
import { Channel } from "../../../engine/adapters/etcd/client";
import { firstBootScript } from "../../../manifests";
import { eventually, findEtcd } from "../../integration/adapters/etcd/etcd-process";
import { TestAuthority } from "../../integration/adapters/etcd/tls-material";
import { recordedRestartDifference } from "../../previewed-restarts";
import { HostsCluster } from "./cluster";

export const BOOTSTRAP = "/etc/etcd/pulumi-etcd/bootstrap.env";

/** Calls the provider of `EtcdHosts` as Pulumi does, and does to the hosts what operators and accidents do. */
export class HostsStack {
  readonly cluster;
  authority = new TestAuthority("hosts");
  /** The program's arguments, apart from the hosts. */
  args = {};
  owner = "";
  state;
  /** What the last preview has printed. */
  printed = "";
  /** That of clients. */
  leaf;
  /** Those of the members, by their list of hosts. */
  private readonly leaves = new Map();
  private readonly etcdCalls = jest.spyOn(Channel.prototype, "call");

  /** The program lists the first three machines, unless it says otherwise. */
  constructor(readonly hosts) {
    this.cluster = new HostsCluster(hosts);
    this.leaf = this.cluster.leaf(this.authority, "client");
    this.loseState();
  }

  async remove() {
    // A provider's connections end with its process. Here, they would be renewed after Jest has ended the file.
    for (const channel of this.etcdCalls.mock.contexts) channel.close();
    await this.cluster.remove();
    this.authority.remove();
  }

  /** The next update rotates the CA. */
  newAuthority() {
    this.authority.remove();
    this.authority = new TestAuthority(randomUUID());
    this.leaves.clear();
    this.leaf = this.cluster.leaf(this.authority, "client");
  }

  loseState() {
    this.state = undefined;
    this.owner = `org/project/stack ${randomUUID()}`;
  }

  /** Bare machines, and no state. */
  reset(args = {}) {
    this.reimage(...this.hosts.keys());
    this.loseState();
    this.args = args;
  }

  /** A new cluster with a key. */
  async create(args = {}) {
    this.reset(args);
    await this.up();
    this.etcdctl(0, "put", "key", "precious");
  }

  /** `hosts` of the program, with changes by position. */
  hostList(changes = {}) {
    return [0, 1, 2].map((i) => ({ ...this.entry(i), ...changes[i] }));
  }

  /** A machine as an entry of `hosts`, perhaps for the member of another one. */
  entry(machine, member = machine) {
    return { ...this.cluster.config({}).hosts[machine], name: `etcd-${member}` };
  }

  /** The positions of the machines that the program lists. */
  get listed() {
    return (this.args.hosts ?? this.hostList()).map(({ address }) =>
      this.hosts.findIndex((each) => each.address === address),
    );
  }

  private leafFor({ members }) {
    const key = JSON.stringify(members);
    if (!this.leaves.has(key))
      this.leaves.set(key, this.cluster.leaf(this.authority, `server-${this.leaves.size}`, members));
    return this.leaves.get(key);
  }

  private inputs(changes) {
    const args = { hosts: this.hostList(), ...this.args, ...changes };
    const client = { allowedNames: "any", ...args.tls?.client };
    const { spec, access } = parseHosts(
      { ...args, tls: args.tls && { ...args.tls, client }, rollout: { stepTimeout: "60s", ...args.rollout } },
      ["server"],
    );
    const { certificate, key } = this.leafFor(spec.hosts);
    const tls = spec.tls ? { ca: this.authority.ca, leaves: { server: { certificate, key } } } : { leaves: {} };
    return { spec, access, owner: this.owner, resourceUrn: "HostRollout::etcd", ...tls };
  }

  /** Throws the refusals. `early`: the certificates are not known yet, as with `tls.ca`. */
  async preview(changes = {}, early = false) {
    const spies = ["warn", "plan"].map((method) => jest.spyOn(EngineReport.prototype, method));
    const news = toWire({ ...this.inputs(changes), dryRun: true, ...(early && { leaves: UNKNOWN }) });
    const { inputs, failures } = await provider.check(this.state?.inputs ?? {}, news);
    this.printed = spies.flatMap((spy) => spy.mock.calls.flat(2)).join("\n");
    for (const spy of spies) spy.mockRestore();
    if (failures.length > 0) throw new Error(failures.map(({ reason }) => reason).join("\n"));
    const hasChanges = !this.state || (await provider.diff("", this.state.outs, inputs)).changes;
    return { ...fromWire(inputs), inputs, hasChanges };
  }

  refusal(changes = {}, early = false) {
    return this.preview(changes, early).then(
      () => "the preview has passed",
      ({ message }) => message,
    );
  }

  /** The changes stay in the program. */
  async up(changes = {}) {
    this.args = { ...this.args, ...changes };
    const { inputs, hasChanges, plan, cost } = await this.preview();
    const apply = () => (this.state ? provider.update("", this.state.outs, inputs) : provider.create(inputs));
    const { outs } = hasChanges ? await apply() : this.state;
    // An update that has nothing to do on the hosts keeps the record of the last one.
    const { steps, completedAt } = fromWire(outs);
    const done = completedAt === fromWire(this.state?.outs ?? {}).completedAt ? [] : steps;
    this.state = { inputs, outs };
    if (cost) expect(recordedRestartDifference(plan, done, cost.mayBeMore)).toBeUndefined();
    return fromWire(outs);
  }

  async destroy(state = this.state) {
    await provider.delete("", state.outs);
    if (state === this.state) this.loseState();
  }

  etcdctl(ordinal, ...words) {
    const { certificateFile, keyFile } = this.leaf;
    const tls = this.args.tls
      ? [`--cacert=${this.authority.caFile}`, `--cert=${certificateFile}`, `--key=${keyFile}`]
      : [];
    const all = [...words, ...tls, `--endpoints=${this.url(ordinal, 2379)}`];
    return execFileSync(join(dirname(findEtcd()), "etcdctl"), all, {
      encoding: "utf8",
      stdio: "pipe",
      timeout: 20_000,
    });
  }

  private url(ordinal, port) {
    return `${this.args.tls ? "https" : "http"}://${this.hosts[ordinal].address}:${port}`;
  }

  /** Every member serves this value, and a preview names nothing but the certificates' expiry. */
  async expectWhole(value = "precious") {
    for (const ordinal of this.listed)
      expect(this.etcdctl(ordinal, "get", "key", "--print-value-only").trim()).toBe(value);
    expect(this.etcdctl(this.listed[0], "member", "list").match(/, false$/gm)).toHaveLength(this.listed.length);
    expect((await this.preview()).hasChanges).toBe(false);
    const expiry = /^the members' certificates stay trusted until \S+ without an update$/;
    expect(this.printed).toMatch(this.args.tls ? expiry : /^$/);
  }

  hasData(ordinal) {
    return this.hosts[ordinal].inside("ls /var/lib/etcd/member/wal 2>/dev/null || true").includes(".wal");
  }

  loseData(...ordinals) {
    for (const ordinal of ordinals)
      this.hosts[ordinal].inside(
        "systemctl stop etcd.service; rm -rf /var/lib/etcd/member; systemctl start --no-block etcd.service",
      );
  }

  /** Stands for a new machine: all that an installation has written is removed. */
  reimage(...ordinals) {
    const stop = "for unit in /etc/systemd/system/etcd*.service; do systemctl stop $(basename $unit) 2>/dev/null; done";
    const remove = "rm -rf /etc/etcd /var/lib/etcd /etc/systemd/system/etcd* /etc/systemd/system/*.wants/etcd*";
    for (const ordinal of ordinals) this.hosts[ordinal].inside(`${stop}; ${remove}; systemctl daemon-reload`);
  }

  /** The user data that a machine would get now. */
  scriptOf(ordinal, render = firstBootScript) {
    const { spec, ca, leaves } = this.inputs({});
    return render(spec, ordinal, ca && { ca, leaves }, this.owner);
  }

  run(machine, script) {
    return this.hosts[machine].inside(`echo ${Buffer.from(script).toString("base64")} | base64 -d | sh`);
  }

  runScripts(...ordinals) {
    for (const ordinal of ordinals) this.run(ordinal, this.scriptOf(ordinal));
  }

  /** The steps of docs/hosts-recovery.md, but for the start. `asked`: a member that serves. */
  async admit(ordinal, asked) {
    const host = this.hosts[ordinal];
    host.inside("systemctl stop etcd.service; rm -rf /var/lib/etcd/member");
    const [, id] = new RegExp(`^(\\w+), \\w+, ${host.name},`, "m").exec(this.etcdctl(asked, "member", "list")) ?? [];
    if (id) await eventually(async () => this.etcdctl(asked, "member", "remove", id));
    const printed = await eventually(async () =>
      this.etcdctl(asked, "member", "add", host.name, `--peer-urls=${this.url(ordinal, 2380)}`),
    );
    host.inside(`echo '${printed.match(/^ETCD_INITIAL_CLUSTER.*$/gm).join("\n")}' >${BOOTSTRAP}`);
  }

  async replace(ordinal, asked) {
    await this.admit(ordinal, asked);
    await this.start(ordinal);
  }

  async start(ordinal) {
    this.hosts[ordinal].inside("systemctl start --no-block etcd.service");
    await this.serving(ordinal);
  }

  serving(ordinal) {
    return eventually(async () => this.etcdctl(ordinal, "endpoint", "health"), 60_000);
  }

  /** One change of the config and one update, which does what its preview has said. */
  async change(changes) {
    const { plan, steps } = await this.up(changes);
    expect(steps).toEqual(plan);
    return steps;
  }
}
