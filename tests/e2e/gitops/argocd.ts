import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../harness";
import { kubectl } from "../harness/faults/nodes";
import { BackgroundCommand, yielding } from "../harness/program/command";
import type { Scenario } from "../harness/scenario";

const API = "argoproj.io/v1alpha1";

/** Files that run at the same time share the cluster's network, so each worker has its own ports. */
const FIRST_PORT = 28_000 + 10 * Number(process.env.JEST_WORKER_ID);
const PORTS = {
  redis: FIRST_PORT,
  repository: FIRST_PORT + 1,
  repositoryMetrics: FIRST_PORT + 2,
  controllerMetrics: FIRST_PORT + 3,
};
const REDIS = `127.0.0.1:${PORTS.redis}`;

/** The name of the etcd cluster, so that tracking by label takes the command's own objects for those of the Application. */
const NAME = "etcd";

export interface ArgoOptions {
  syncOptions: string[];
  /** `label` is the default of Argo CD 2. */
  tracking: "label" | "annotation";
}

/** Argo CD's controller and repository server, which sync the folder `dist` of a local repository with self-heal and pruning. */
export class ArgoCd {
  private readonly processes: BackgroundCommand[] = [];

  constructor(private readonly scenario: Scenario) {}

  async start(repository: string, { syncOptions, tracking }: ArgoOptions): Promise<void> {
    const { kube, namespace, folder } = this.scenario;
    // The CRDs are stand-ins that accept any content.
    for (const kind of ["Application", "AppProject"]) await kube.apply(definition(kind));
    await eventually(
      "Argo CD's kinds",
      60_000,
      async () => (await kube.serves(API, "Application")) && kube.serves(API, "AppProject"),
    );
    const own = (name: string) => ({ name, namespace, labels: { "app.kubernetes.io/part-of": "argocd" } });
    const data = { "application.resourceTrackingMethod": tracking };
    await kube.apply({ apiVersion: "v1", kind: "ConfigMap", metadata: own("argocd-cm"), data });
    await kube.apply({
      apiVersion: "v1",
      kind: "Secret",
      metadata: own("argocd-secret"),
      stringData: { "server.secretkey": "test" },
    });
    const project = {
      sourceRepos: ["*"],
      // With tracking by label, Argo CD would also prune the clusters of other tests, which have the same name.
      destinations: [{ server: "*", namespace: `${namespace}*` }],
      clusterResourceWhitelist: [{ group: "*", kind: "*" }],
    };
    await kube.apply({ apiVersion: API, kind: "AppProject", metadata: own("default"), spec: project });
    const spec = {
      project: "default",
      source: { repoURL: `file://${repository}`, targetRevision: "main", path: "dist" },
      destination: { server: "https://kubernetes.default.svc", namespace },
      syncPolicy: { automated: { selfHeal: true, prune: true }, syncOptions },
    };
    await kube.apply({ apiVersion: API, kind: "Application", metadata: own(NAME), spec });
    const temporary = mkdtempSync(join(folder, "argocd-"));
    this.spawn("redis-server", `--bind 127.0.0.1 --port ${PORTS.redis} --appendonly no`, {}, temporary);
    const server = `--address 127.0.0.1 --metrics-address 127.0.0.1 --port ${PORTS.repository} --metrics-port ${PORTS.repositoryMetrics} --disable-tls --redis ${REDIS}`;
    this.spawn("argocd", server, { ARGOCD_BINARY_NAME: "argocd-repo-server", TMPDIR: temporary });
    const controller = `-n ${namespace} --redis ${REDIS} --repo-server 127.0.0.1:${PORTS.repository} --repo-server-plaintext --metrics-port ${PORTS.controllerMetrics}`;
    this.spawn("argocd", controller, {
      ARGOCD_BINARY_NAME: "argocd-application-controller",
      ARGOCD_FAKE_IN_CLUSTER: "true",
    });
  }

  private spawn(program: string, args: string, more: NodeJS.ProcessEnv, cwd?: string): void {
    const { environment, folder } = this.scenario;
    const inherited = Object.entries(environment.variables).filter(([name]) => !/_proxy$/i.test(name));
    const env = { ...Object.fromEntries(inherited), ARGOCD_GPG_ENABLED: "false", ...more };
    const command = [
      ...environment.inNetwork,
      join(process.env.PULUMI_ETCD_ARGOCD!, "bin", program),
      ...args.split(" "),
    ];
    this.processes.push(
      new BackgroundCommand(yielding(command), env, join(folder, `${more.ARGOCD_BINARY_NAME ?? program}.txt`), cwd),
    );
  }

  /** Stands for the webhook of a push. */
  get refresh(): string {
    return `kubectl -n ${this.scenario.namespace} annotate --overwrite application.argoproj.io ${NAME} argocd.argoproj.io/refresh=normal`;
  }

  async awaitSyncedAndHealthy(): Promise<void> {
    await eventually("the Application to be Synced and Healthy", 120_000, async () => {
      const { status } = await this.scenario.kube.get(API, "Application", NAME, this.scenario.namespace);
      // With tracking by label, Argo CD lists the objects that it must not prune, but they do not count for its status.
      const differing = status.resources
        .filter((each) => each.status === "OutOfSync" && !each.requiresPruning)
        .map(({ kind, name }) => `${kind} ${name}`);
      expect([status.sync.status, status.health.status, differing]).toEqual(["Synced", "Healthy", []]);
      return true;
    });
  }

  /** Returns when a sync would have pruned these objects, but for their annotations. */
  async awaitSkippedPruning(names: string[]): Promise<void> {
    await eventually(`a sync that does not prune ${names.join(", ")}`, 120_000, async () => {
      const { status } = await this.scenario.kube.get(API, "Application", NAME, this.scenario.namespace);
      const skipped = status.operationState.syncResult.resources.filter((each) => each.status === "PruneSkipped");
      expect(skipped.map(({ name }) => name)).toEqual(expect.arrayContaining(names));
      return true;
    });
  }

  /** Returns when a sync waits for members that cannot become ready. */
  async awaitWaitingSync(): Promise<void> {
    await eventually("a sync that waits for the members", 240_000, async () => {
      const { status } = await this.scenario.kube.get(API, "Application", NAME, this.scenario.namespace);
      expect(status.operationState).toMatchObject({
        phase: "Running",
        message: expect.stringContaining("StatefulSet"),
      });
      return true;
    });
  }

  /** What the API server of Argo CD does for `argocd app terminate-op`. */
  async terminateSync(): Promise<void> {
    const patch = JSON.stringify({ status: { operationState: { phase: "Terminating" } } });
    const application = ["-n", this.scenario.namespace, "application.argoproj.io", NAME];
    await kubectl(this.scenario, "patch", ...application, "--type=merge", "-p", patch);
  }

  /** As if Argo CD were lost with the cluster. */
  async remove(): Promise<void> {
    this.stop();
    await this.scenario.kube.delete(API, "Application", NAME, this.scenario.namespace);
  }

  stop(): void {
    for (const each of this.processes.splice(0)) each.kill();
  }
}

function definition(kind: string) {
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.argoproj.io` },
    spec: {
      group: "argoproj.io",
      scope: "Namespaced",
      names: { kind, plural },
      versions: [{ name: "v1alpha1", served: true, storage: true, schema }],
    },
  };
}
