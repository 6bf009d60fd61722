import { mkdirSync } from "node:fs";
import { clusterIn } from "../harness/applications/example";
import { putUserSecret } from "../harness/cluster/user-secret";
import type { Reachable } from "../harness/load/etcdctl";
import { Project } from "../harness/program/project";
import { small } from "../harness/program/small";

export const PASSWORD = "correct-horse-battery-staple";

/** Three members in a namespace of their own, from a program that takes the arguments of each update as they are. */
export class GuideStack {
  private constructor(
    readonly cluster: Reachable,
    private readonly project: Project,
  ) {}

  /** Each user gets a password in the Secret `etcd-<user>`. */
  static async create(name: string, users: string[]): Promise<GuideStack> {
    const namespace = `etcd-e2e-${name}-${Date.now().toString(36)}`;
    const cluster = clusterIn(namespace);
    mkdirSync(cluster.folder, { recursive: true });
    await cluster.kube.apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
    for (const user of users)
      await putUserSecret(cluster.kube, namespace, `etcd-${user}`, { name: user, password: PASSWORD });
    const program = `
      const { EtcdCluster } = require("pulumi-etcd");
      const small = { namespace: "${namespace}", createNamespace: false, ${small(3)} };
      exports.endpoints = new EtcdCluster("shop", { ...small, ...JSON.parse(process.env.ARGUMENTS) }).endpoints;`;
    const project = await Project.create({ main: "index.js", program, packageManager: "npm", linked: true });
    await project.pulumi("stack", "init", "dev");
    return new GuideStack(cluster, project);
  }

  async up(args: object): Promise<void> {
    await this.project.with({ ARGUMENTS: JSON.stringify(args) }).pulumi("up", "--yes", "--skip-preview");
  }

  /** Also expects that the update has restarted every member. */
  async upWithRestart(args: object): Promise<void> {
    const before = await this.#podIds();
    await this.up(args);
    expect((await this.#podIds()).filter((id) => before.includes(id))).toEqual([]);
  }

  async endpoints(): Promise<string[]> {
    return JSON.parse(await this.project.pulumi("stack", "output", "--json")).endpoints;
  }

  async remove(): Promise<void> {
    await this.cluster.kube.delete("v1", "Namespace", this.cluster.namespace);
    this.project.remove();
  }

  #podIds(): Promise<(string | undefined)[]> {
    const { kube, members, namespace } = this.cluster;
    return Promise.all(members.map(async ({ name }) => (await kube.get("v1", "Pod", name, namespace))!.metadata.uid));
  }
}
