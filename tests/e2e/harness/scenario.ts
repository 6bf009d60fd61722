import { randomBytes } from "node:crypto";
import { copyFileSync, mkdtempSync, readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { EtcdUser } from "../writer/config";
import { leafSecret, type Source } from "./certificates/certificates";
import { deleteClusterIssuer, issuerSettings, makeClusterIssuer, makeIssuer } from "./certificates/issuers";
import { deployerKubeconfig, mayReadCa, revokeDeployer } from "./cluster/deployer";
import { type Environment, environment, repository, workFolder } from "./cluster/environment";
import { Kube } from "./cluster/kube";
import { putUserSecret } from "./cluster/user-secret";
import { onPetSets } from "./cluster/workload";
import { eventually } from "./eventually";
import { memberPod } from "./evidence/pod-watch";
import { type SecretValue, secretsOfKubeconfig, secretsOfObject } from "./evidence/secret-scan";
import { isUp, type PodState } from "./evidence/timeline";
import { assertKnown, type Known } from "./known-options";
import { Project } from "./program/project";
import { PulumiStack } from "./program/pulumi";
import { installUnlocked, NO_DOWNLOADS, type Versions } from "./program/unlocked";

export interface ScenarioOptions {
  /** Part of the names of the stack and the namespace, and the case's name in the summary of the run. */
  name: string;
  /** Another name for the report. */
  title?: string;
  replicas: number;
  /** Kind of the issuer that is created before the cluster. */
  issuerKind: "Issuer" | "ClusterIssuer";
  /** Whether a PetSet runs the members. Default: as in all other cases. */
  petSet?: boolean;
  /** Whether the namespace enforces the Pod Security Standard `restricted`. */
  restricted?: boolean;
  /** Runs in a new project with the packed package, and these versions of its dependencies. Default: in this repository. */
  installed?: Versions;
  /** Source text that takes the place of index.ts, in a new project that links to this repository. */
  program?: string;
  /** Whether each change is followed by an update that must do nothing. An empty preview always follows. */
  idleUpdates?: boolean;
}

export const SCENARIO_OPTIONS: Known<ScenarioOptions> = {
  name: true,
  title: true,
  replicas: true,
  issuerKind: true,
  petSet: true,
  restricted: true,
  installed: true,
  program: true,
  idleUpdates: true,
};

/** Name of the etcd cluster in every case; each case has its own namespace. */
export const CLUSTER = "etcd";

/** The stack, namespace and issuer of one case, and everything that its tests need to know about them. */
export class Scenario {
  readonly environment: Environment = environment();
  readonly kube = new Kube(this.environment.kubeconfig);
  readonly namespace: string;
  readonly folder: string;
  readonly issuerName: string;
  readonly members: { name: string; address: string }[];
  /** Source of the certificates in the current stack config. */
  source: Source = "issuer";
  /** The certificate that clients present. */
  clientShows: "client" | "server" = "client";
  /** User of the clients, if etcd's own authentication is on. */
  user: EtcdUser | undefined;
  /** If set, one more client writes through etcd's HTTP gateway, with the certificate in this Secret. */
  gatewayClient: { url: string; secret: string; user: EtcdUser } | undefined;
  /** Secret with the certificate that clients show before the cluster has made theirs. */
  previousClient: string | undefined;
  /** Deletes objects outside of the namespace. */
  readonly #cleanUps: (() => Promise<unknown>)[] = [];
  readonly #secrets = new Map<string, SecretValue>();
  #stack: PulumiStack | undefined;
  #project: string | undefined;
  /** Content of the kubeconfig that the product runs with. */
  #deployer = "";

  private constructor(readonly options: ScenarioOptions) {
    const unique = `${options.name}-${randomBytes(3).toString("hex")}`;
    this.namespace = `etcd-e2e-${unique}`;
    this.folder = join(workFolder, unique);
    this.issuerName = options.issuerKind === "Issuer" ? "etcd-ca" : this.namespace;
    this.members = Array.from({ length: options.replicas }, (_, ordinal) => {
      const name = `${CLUSTER}-${ordinal}`;
      const host = `${name}.${CLUSTER}-pods.${this.namespace}.svc.${this.environment.clusterDomain}`;
      return { name, address: `${host}:2379` };
    });
  }

  static async open(options: ScenarioOptions): Promise<Scenario> {
    assertKnown("a scenario", options, SCENARIO_OPTIONS);
    const scenario = new Scenario(options);
    try {
      await scenario.#prepare();
      return scenario;
    } catch (error) {
      // The first error matters, not those of the clean-up.
      await scenario.close().catch(() => undefined);
      throw error;
    }
  }

  get onPetSet(): boolean {
    return this.options.petSet ?? onPetSets;
  }

  get service(): { name: string; address: string } {
    return { name: CLUSTER, address: `${CLUSTER}.${this.namespace}.svc.${this.environment.clusterDomain}:2379` };
  }

  /** What clients connect to: the Service, as docs/clients.md says, or the members of another StatefulSet before a migration. */
  get endpoints(): Scenario["members"] {
    const foreign = this.members.filter(({ name }) => !name.startsWith(`${CLUSTER}-`));
    return foreign.length > 0 ? foreign : [this.service];
  }

  /** The hosts in the peer URLs that the config gives a member, in their order. */
  peerHosts({ name, address }: Scenario["members"][number]): string[] {
    // A single member has no peers, and does not register its Service.
    const isOn = this.stack.get("etcd:service.stablePeers") === "true" && this.members.length > 1;
    const hasService = isOn && name.startsWith(`${CLUSTER}-`);
    const service = `${name}-peer.${this.namespace}.svc.${this.environment.clusterDomain}`;
    return [...(hasService ? [service] : []), address.replace(/:2379$/, "")];
  }

  get stack(): PulumiStack {
    if (!this.#stack) throw new Error("the scenario is not open");
    return this.#stack;
  }

  async #prepare(): Promise<void> {
    const labels = { ...(this.options.restricted && { "pod-security.kubernetes.io/enforce": "restricted" }) };
    await this.kube.apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: this.namespace, labels } });
    this.#cleanUps.push(() => revokeDeployer(this.kube, this.namespace));
    const [KUBECONFIG, project] = await Promise.all([
      deployerKubeconfig(this.kube, this.namespace, this.folder),
      this.options.installed ? this.#install(this.options.installed) : this.#link(this.options.program),
      this.options.issuerKind === "Issuer"
        ? makeIssuer(this.kube, this.namespace, this.issuerName)
        : makeClusterIssuer(this.kube, this.issuerName),
    ]);
    this.#deployer = readFileSync(KUBECONFIG, "utf8");
    if (this.options.issuerKind === "ClusterIssuer") await this.#letReadCa(this.issuerName);
    const variables = { ...this.environment.variables, KUBECONFIG, ...(project && NO_DOWNLOADS) };
    this.#stack = await PulumiStack.create({ ...this.environment, variables }, this.namespace, this.folder, project);
    const { image } = this.environment;
    await this.#stack.set({
      "etcd:name": CLUSTER,
      "etcd:namespace": this.namespace,
      "etcd:createNamespace": "false",
      "etcd:protect": "false",
      "etcd:replicas": String(this.options.replicas),
      "etcd:clusterDomain": this.environment.clusterDomain,
      "etcd:storage.size": "256Mi",
      "etcd:resources.requests.cpu": "50m",
      "etcd:resources.requests.memory": "64Mi",
      "etcd:rollout.stepTimeout": "2m",
      ...(image && { "etcd:image": image }),
      ...(this.onPetSet && { "etcd:workload": "PetSet" }),
    });
  }

  /** Outside of the repository, whose packages Node would find from there. */
  async #install(versions: Versions): Promise<string> {
    this.#project = mkdtempSync(join(tmpdir(), "pulumi-etcd-project-"));
    await installUnlocked(this.#project, versions, this.environment.variables);
    return this.#project;
  }

  async #link(program: string | undefined): Promise<string | undefined> {
    if (program === undefined) return undefined;
    this.#project = (await Project.create({ main: "index.ts", program, packageManager: "npm", linked: true })).folder;
    copyFileSync(join(repository, "Pulumi.yaml"), join(this.#project, "Pulumi.yaml"));
    return this.#project;
  }

  /** Creates a further ClusterIssuer, by default with a new CA; returns its name. */
  async clusterIssuer(suffix: string, make = makeClusterIssuer): Promise<string> {
    const name = `${this.namespace}-${suffix}`;
    this.#cleanUps.push(() => deleteClusterIssuer(this.kube, name));
    await make(this.kube, name);
    await this.#letReadCa(name);
    return name;
  }

  /** Without this right, a preview cannot compare the issuer's CA with the current one. */
  async #letReadCa(issuer: string): Promise<void> {
    this.#cleanUps.push(await mayReadCa(this.kube, this.namespace, issuer));
  }

  /** Sets the stack config that adds TLS with the scenario's issuer. */
  async addTls(): Promise<void> {
    await this.takeCertificatesFrom("issuer", issuerSettings(this.options.issuerKind, this.issuerName));
  }

  /** Sets another source of certificates, and unsets the previous one. */
  async takeCertificatesFrom(source: Source, settings: Record<string, string>): Promise<void> {
    const key = { issuer: "issuerRef", ca: "ca", secrets: "secrets" } as const;
    if (source !== this.source && this.stack.has("etcd:tls")) {
      await this.stack.unset(`etcd:tls.${key[this.source]}`);
    }
    await this.stack.set(settings);
    this.source = source;
  }

  /** The clients then sign in as root. */
  async enableAuth(): Promise<void> {
    this.user = { name: "root", password: "correct-horse-battery-staple" };
    await putUserSecret(this.kube, this.namespace, "root", this.user);
    await this.stack.set({ "etcd:auth.secretName": "root", "etcd:auth.enabled": "true" });
  }

  async removeTls(): Promise<void> {
    await this.stack.unset("etcd:tls");
  }

  /** Secrets that may hold the clients' certificate, the one of the current source first. */
  get clientSecrets(): string[] {
    const others = (["issuer", "ca", "secrets"] as const).filter((source) => source !== this.source);
    const own = [this.source, ...others].map((source) => leafSecret(this.clientShows, source));
    return this.previousClient === undefined ? own : [...own, this.previousClient];
  }

  /** The members' pods. */
  async pods(): Promise<PodState[]> {
    const pods = await this.kube.list("v1", "Pod", this.namespace);
    return pods.map(memberPod).filter((pod) => pod !== undefined);
  }

  /** From now on, clients and tests expect this number of members. */
  resize(replicas: number): void {
    const [first] = this.members;
    for (let ordinal = this.members.length; first && ordinal < replicas; ordinal++) {
      const name = `${CLUSTER}-${ordinal}`;
      this.members.push({ name, address: first.address.replace(first.name, name) });
    }
    this.members.length = replicas;
  }

  /** Waits until every member's pod is ready. */
  async membersUp(): Promise<void> {
    await eventually("every member to be ready", 120_000, async () => {
      return (await this.pods()).filter(isUp).length === this.members.length;
    });
  }

  /** Waits until a member's pod is not ready, or is being deleted. */
  async memberDown(member: string): Promise<void> {
    await eventually(`${member} to go down`, 60_000, async () => {
      return !(await this.pods()).some((pod) => pod.name === member && isUp(pod));
    });
  }

  /** Every secret value that was seen in the namespace so far, and those of both kubeconfigs. */
  async secrets(): Promise<SecretValue[]> {
    for (const object of await this.kube.list("v1", "Secret", this.namespace)) {
      for (const secret of secretsOfObject(object)) this.#secrets.set(secret.bytes.toString("base64"), secret);
    }
    const kubeconfigs = [this.kube.kubeconfigText(), this.#deployer];
    return [...this.#secrets.values(), ...kubeconfigs.flatMap(secretsOfKubeconfig)];
  }

  /** Deletes everything, whatever its state. PULUMI_ETCD_E2E_KEEP=1 keeps it for debugging. */
  async close(): Promise<void> {
    if (process.env.PULUMI_ETCD_E2E_KEEP) {
      process.stderr.write(`kept: stack and namespace ${this.namespace}, files in ${this.folder}\n`);
      return;
    }
    const failures: string[] = [];
    const attempt = async (step: () => Promise<unknown>) => {
      await step().catch((error: Error) => failures.push(error.message));
    };
    // Faster than `pulumi destroy`, which has its own case.
    // Nobody needs to wait until it is done, either.
    await attempt(() => this.kube.delete("v1", "Namespace", this.namespace));
    if (this.options.issuerKind === "ClusterIssuer") {
      await attempt(() => deleteClusterIssuer(this.kube, this.issuerName));
    }
    for (const cleanUp of this.#cleanUps) await attempt(cleanUp);
    if (this.#stack) await attempt(() => this.stack.remove());
    const project = this.#project;
    if (project) await attempt(() => rm(project, { recursive: true, force: true }));
    if (failures.length > 0) throw new Error(`not everything could be deleted:\n${failures.join("\n")}`);
  }
}
