import { dirname } from "node:path";
import { eventually, findEtcd } from "../../../integration/adapters/etcd/etcd-process";
import type { Machine } from "../../systemd/machine";
import { Installed } from "../installed";
import { CERTIFICATES, certificatesOf, issueAll } from "./certificates";
import { type Host, type Installation, SHARED_DIRECTORY } from "./installation";
import { addressesOf, connect, networkFlags } from "./network";
import { logPathOf, serviceFiles } from "./service";

const TOOLS = ["etcd", "etcdctl", "etcdutl"];

/** Where symbolic links lead. */
const LINKED = { data: "/srv/disk/etcd", binary: "/opt/etcd-release", certificates: "/etc/ssl/issued" };

/** A generated installation that runs on machines. */
export class Cluster extends Installed {
  /** The names in the PKI of the clients' certificates. */
  leaves: string[] = [];
  /** For each machine, the paths of the installer and of other programs that an adoption must leave as they are. */
  kept: string[][] = [];

  constructor(readonly installation: Installation) {
    const { hosts, release, tls } = installation;
    super({ hosts: hosts.map((_, index) => `node${index + 1}`), release, hasTls: Boolean(tls), files: () => ({}) });
  }

  override async start(): Promise<void> {
    const { installation, machines } = this;
    const { release, links, hosts } = installation;
    this.leaves = issueAll(this.pki, installation, machines);
    connect(machines);
    const etcd = findEtcd(release === "3.7" ? "etcd" : `etcd-${release}`)!;
    for (const [index, machine] of machines.entries()) {
      const folder = links.includes("binary") ? LINKED.binary : hosts[index]!.programs;
      for (const tool of TOOLS) machine.install(`${folder}/${tool}`, etcd.replace(/etcd([^/]*)$/, `${tool}$1`));
    }
    await Promise.all(machines.map((machine) => machine.start()));
    this.kept = machines.map((machine, index) => this.install(machine, hosts[index]!));
    for (const machine of machines) await this.startMember(machine);
    try {
      await eventually(() => this.etcdctl(0, this.files, "put", "order", "paid"), 90_000);
      await this.expectServing(this.files);
      for (const machine of machines) await eventually(async () => machine.inside("systemctl is-active etcd"));
    } catch (error) {
      const logs = machines.map((machine) => machine.inside("journalctl --unit=etcd --lines=8 --output=cat"));
      throw new Error(`the installation has not started: ${error}\n${logs.join("\n")}`);
    }
  }

  private async startMember(machine: Machine): Promise<void> {
    // SSH may answer before the machine has all its addresses, or before systemd takes commands.
    const { second, hidden } = addressesOf(machine);
    const checks = [second, hidden].map((address) => `ip address | grep -qF ${address}/`);
    const start = ["systemctl daemon-reload", "systemctl enable etcd", "systemctl start --no-block etcd"];
    await eventually(async () => machine.inside([...checks, ...start].join(" && ")), 60_000);
  }

  /** Returns the paths that must stay as they are. */
  private install(machine: Machine, host: Host): string[] {
    const { installation, machines, pki } = this;
    const { links, logFile, tls } = installation;
    const { user, programs, dataDir, tuning } = host;
    const run = (...commands: string[]) => machine.inside(commands.join(" && "));
    const link = (target: string, path: string) => run(`mkdir -p ${dirname(path)}`, `ln -s ${target} ${path}`);
    const own = (mode: string, path: string) =>
      run(`chown ${user.name}:${user.group} ${path}`, `chmod ${mode} ${path}`);
    const folder = (mode: string, path: string) => {
      run(`mkdir -p ${path}`);
      own(mode, path);
    };

    if (user.name !== "root") run(`groupadd -r ${user.group}`, `useradd -r -g ${user.group} ${user.name}`);
    if (links.includes("binary")) for (const tool of TOOLS) link(`${LINKED.binary}/${tool}`, `${programs}/${tool}`);
    const isShared = dataDir === SHARED_DIRECTORY;
    folder(isShared ? "755" : "700", links.includes("data") ? LINKED.data : dataDir);
    if (links.includes("data")) link(LINKED.data, dataDir);
    const log = logPathOf(installation);
    if (log) folder("755", dirname(log));

    const { files: certificates = {}, ...ports } = (tls && certificatesOf(pki, tls, host, machine)) ?? {};
    for (const [name, content] of Object.entries(certificates)) {
      const path = `${links.includes("certificates") ? LINKED.certificates : CERTIFICATES}/${name}`;
      this.put(machine, path, content as string);
      own(name.endsWith(".key") ? "600" : "644", path);
      if (links.includes("certificates")) link(path, `${CERTIFICATES}/${name}`);
    }

    const network = networkFlags(installation, machines, machines.indexOf(machine));
    const flags = { ...network, "data-dir": dataDir, ...tuning, ...(logFile && { "log-outputs": logFile }) };
    const service = serviceFiles(installation, host, { flags, ...ports });
    for (const [path, content] of Object.entries(service)) {
      this.put(machine, path, content);
      if (path.endsWith(".sh")) run(`chmod 755 ${path}`);
    }

    // Another program has files wherever a careless change of owners or modes would reach them.
    const beside = [
      isShared ? dataDir : dirname(dataDir),
      ...(log ? [dirname(log)] : []),
      ...(tls ? [CERTIFICATES] : []),
    ];
    const neighbours = beside.flatMap((parent) => {
      const path = `${parent}/postgres`;
      run(`mkdir -m 750 ${path}`, `echo 17 >${path}/version`, `chown -R clerk: ${path}`);
      return [parent, path, `${path}/version`];
    });
    return [
      ...Object.keys(service).filter((path) => !path.startsWith("/etc/systemd/")),
      ...Object.keys(certificates).map((name) => `${CERTIFICATES}/${name}`),
      `${programs}/etcd`,
      ...neighbours,
    ];
  }
}
