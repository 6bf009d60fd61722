import { existsSync } from "node:fs";
import { join } from "node:path";
import { OWNER } from "../../../manifests";
import { eventually } from "../../e2e/harness";
import { fromAfar } from "../../e2e/harness/cluster/distance";
import { environment } from "../../e2e/harness/cluster/environment";
import { putUserSecret } from "../../e2e/harness/cluster/user-secret";
import { isUp } from "../../e2e/harness/evidence/timeline";
import { endedWithoutData, loseVolume } from "../../e2e/harness/faults/replace-member";
import { fetchCredentials } from "../../e2e/harness/load/credentials";
import { newSnapshot } from "../../e2e/harness/operations/snapshots";
import { Cdk8sProject, KUBECTL } from "../../e2e/harness/program/cdk8s-project";
import { CLUSTER, type Scenario } from "../../e2e/harness/scenario";
import type { Lab } from "../lab";
import { type Args, clusterArgs, etcdProgram } from "../programs";
import type { Open, Way, Wish } from "./story";

type Tool = Pick<Way, "update" | "adopt">;

export function withPulumi(lab: Lab): Open {
  return (roundTripMs) =>
    onCluster(lab, async (scenario) => {
      const stack = await lab.stack(scenario);
      const up = async (on: typeof stack, args: Args): Promise<number> => {
        on.program = etcdProgram({ ...clusterArgs(scenario), ...args });
        return (await on.up(roundTripMs)).ms;
      };
      return {
        update: (wish) => up(stack, argsOf(scenario, wish)),
        async adopt(wish) {
          const workload = await scenario.kube.get("apps/v1", "StatefulSet", CLUSTER, scenario.namespace);
          const adopt = workload!.metadata.annotations![OWNER];
          return up(await lab.stack(scenario), { ...argsOf(scenario, wish), adopt });
        },
      };
    });
}

export function withCommand(lab: Lab, project: Cdk8sProject): Open {
  return (roundTripMs) =>
    onCluster(lab, async (scenario) => {
      await project.begin(scenario);
      const update = (wish: Wish, ...flags: string[]): Promise<number> =>
        fromAfar(scenario, roundTripMs, async (_, kubeconfig) => {
          project.setProps(argsOf(scenario, wish));
          const command = ["npx", "pulumi-etcd-update", "--yes", "--apply", KUBECTL, ...flags];
          return (await project.run(["env", `KUBECONFIG=${kubeconfig}`, ...command])).ms;
        });
      const create = (wish: Wish): Promise<number> =>
        fromAfar(scenario, roundTripMs, async (_, kubeconfig) => {
          project.setProps({ ...argsOf(scenario, wish), new: true });
          const start = performance.now();
          await project.run(["env", `KUBECONFIG=${kubeconfig}`, "sh", "-c", KUBECTL]);
          await scenario.membersUp();
          return performance.now() - start;
        });
      const exists = (): boolean => existsSync(join(project.folder, "etcd.lock.json"));
      return {
        // Only an update creates the users.
        update: async (wish) => (exists() ? 0 : await create(wish)) + (await update(wish)),
        adopt: (wish) => project.shell("rm etcd.lock.json").then(() => update(wish, "--write-lock")),
      };
    });
}

export async function withProject(work: (project: Cdk8sProject) => Promise<void>): Promise<void> {
  const project = new Cdk8sProject(environment().variables);
  await project
    .install()
    .then(() => work(project))
    .finally(() => project.remove());
}

function argsOf({ environment }: Scenario, { members, version, generation, rollout = {}, snapshot }: Wish): Args {
  const month = ((new Date().getUTCMonth() + 6) % 12) + 1;
  return {
    replicas: members,
    ...(environment.image ? { image: environment.image.replace(/:[^:/]*$/, `:v${version}`) } : { version }),
    storage: { size: "8Gi" },
    resources: { requests: { cpu: "50m", memory: "64Mi" } },
    rollout,
    tls: { issuer: {}, clients: [{ name: "orders", generation, reloads: true }] },
    auth: { secretName: "root", enabled: true, users: [{ name: "orders", permissions: [{ prefix: "/orders/" }] }] },
    backup: { schedule: `0 0 1 ${month} *`, image: environment.shellImage, restore: snapshot && { snapshot } },
  };
}

async function onCluster(lab: Lab, toolFor: (scenario: Scenario) => Promise<Tool>): Promise<Way> {
  await lab.clear();
  const scenario = await lab.open("operations");
  const { kube, namespace, folder, environment, service } = scenario;
  await putUserSecret(kube, namespace, "root", { name: "root", password: "correct-horse-battery-staple" });
  const place = { kube, namespace, clientSecrets: ["etcd-client-orders-cert"] };
  return {
    ...(await toolFor(scenario)),
    client: async () => ({
      prefix: environment.inNetwork,
      env: environment.variables,
      url: `https://${service.address}`,
      files: await fetchCredentials(place, join(folder, "orders")),
    }),
    snapshot: () => newSnapshot(scenario),
    async restartAll() {
      const old = await scenario.pods();
      await Promise.all(old.map(({ name }) => kube.delete("v1", "Pod", name, namespace)));
      const isNew = ({ uid }) => !old.some((pod) => pod.uid === uid);
      const areBack = async () => (await scenario.pods()).filter(isNew).filter(isUp).length === old.length;
      await eventually("the members to be back", 120_000, areBack);
    },
    async loseData(members) {
      await Promise.all(members.map((member) => loseVolume(scenario, member)));
      await endedWithoutData(scenario, members);
      await eventually("no member to be ready", 60_000, async () => !(await scenario.pods()).some(isUp));
    },
    async close() {
      await lab.close(scenario);
      await eventually("the pods to be gone", 120_000, async () => (await scenario.pods()).length === 0);
    },
  };
}
