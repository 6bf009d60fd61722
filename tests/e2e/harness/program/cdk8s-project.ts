import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CLUSTER, type Scenario } from "../scenario";
import { installStep, pack } from "./archive";
import { BackgroundCommand, runCommand, tail, yielding } from "./command";

const COMMAND_MS = 15 * 60_000;

/** The apply commands of docs/gitops.md. */
export const KUBECTL = "npx cdk8s synth && kubectl apply -f dist";
export const COMMIT = 'npx cdk8s synth && git add -A && { git diff --cached --quiet || git commit -m "$ETCD_CHANGE"; }';

/** The patch changes one of our fields, and adds an item to one of our lists. Argo CD applies `later` in a second wave. */
const program = (namespace: string, props: object) => `import { ApiObject, App, Chart, JsonPatch } from "cdk8s";
import { EtcdCluster } from "pulumi-etcd/cdk8s";

const app = new App();
const chart = new Chart(app, "shop", { namespace: ${JSON.stringify(namespace)} });
const etcd = new EtcdCluster(chart, "etcd", ${JSON.stringify(props, undefined, 2)});
etcd.workload.addJsonPatch(
  JsonPatch.replace("/spec/template/spec/terminationGracePeriodSeconds", 47),
  JsonPatch.add("/spec/template/spec/containers/0/env/-", { name: "TEAM", value: "shop" }),
);
const annotations = { "argocd.argoproj.io/sync-wave": "1" };
new ApiObject(chart, "later", { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "later", annotations } });
app.synth();
`;

/**
 * A project with the files of `cdk8s init typescript-app`, today's cdk8s, and the packed package. The command itself is not run,
 * because it downloads the schema of Kubernetes for `imports`, which this app does not use.
 */
export class Cdk8sProject {
  readonly root = mkdtempSync(join(tmpdir(), "pulumi-etcd-cdk8s-"));
  readonly folder = join(this.root, "shop");
  scenario: Scenario;

  constructor(private readonly variables: NodeJS.ProcessEnv) {}

  async install(): Promise<void> {
    mkdirSync(this.folder);
    const step = (...command: string[]) => installStep(command, this.folder, this.variables);
    const install = (...names: string[]) =>
      step("npm", "install", "--no-audit", "--no-fund", "--ignore-scripts", ...names);
    await step("npm", "init", "--yes");
    await install("cdk8s-cli", "cdk8s", "constructs", await pack(this.root, this.variables));
    const template = join(this.folder, "node_modules/cdk8s-cli/templates/typescript-app");
    const { devDependencies } = JSON.parse(readFileSync(join(template, "package.json"), "utf8"));
    await install(...["@types/node", "typescript", "ts-node"].map((name) => `${name}@${devDependencies[name]}`));
    for (const file of ["tsconfig.json", "cdk8s.yaml"]) cpSync(join(template, file), join(this.folder, file));
    writeFileSync(join(this.folder, ".gitignore"), "node_modules\n");
  }

  /** Forgets the previous cluster. */
  async begin(scenario: Scenario): Promise<void> {
    this.scenario = scenario;
    await this.shell("rm -rf .git dist etcd.lock.json && git init -qb main");
  }

  /** Writes main.ts, and returns all of its props. */
  setProps(props: object): object {
    const { namespace, environment } = this.scenario;
    const base = {
      lock: "etcd.lock.json",
      name: CLUSTER,
      clusterDomain: environment.clusterDomain,
      image: environment.image,
      storage: { size: "1Gi" },
      resources: { requests: { cpu: "50m", memory: "64Mi" } },
      rollout: { stepTimeout: "2m" },
    };
    writeFileSync(join(this.folder, "main.ts"), program(namespace, { ...base, ...props }));
    return { ...base, ...props };
  }

  private get env(): NodeJS.ProcessEnv {
    const author = { NAME: "test", EMAIL: "test@example.org" };
    const git = Object.entries(author).flatMap(([key, value]) =>
      ["AUTHOR", "COMMITTER"].map((role) => [`GIT_${role}_${key}`, value]),
    );
    // cdk8s would otherwise ask the registry for its newest release.
    return { ...this.variables, ...Object.fromEntries(git), CDK8S_CHECK_UPGRADE: "false", ETCD_CHANGE: "by hand" };
  }

  /** Throws unless the command ends with the expected code. */
  async run(command: string[], expected = 0) {
    const result = await runCommand(yielding(command), { cwd: this.folder, env: this.env, timeoutMs: COMMAND_MS });
    const output = result.stdout + result.stderr;
    writeFileSync(join(this.scenario.folder, "commands.txt"), `$ ${command.join(" ")}\n${output}\n`, { flag: "a" });
    if (result.code !== expected)
      throw new Error(`${command.join(" ")} ended with code ${result.code}:\n${tail(output)}`);
    return { output, ms: result.durationMs };
  }

  shell(script: string) {
    return this.run(["sh", "-c", script]);
  }

  update(args: string[], expected = 0) {
    return this.run(["npx", "pulumi-etcd-update", ...args], expected);
  }

  startUpdate(args: string[]): BackgroundCommand {
    const log = join(this.scenario.folder, "killed.txt");
    return new BackgroundCommand(yielding(["npx", "pulumi-etcd-update", ...args]), this.env, log, this.folder);
  }

  remove(): void {
    rmSync(this.root, { recursive: true, force: true });
  }
}
