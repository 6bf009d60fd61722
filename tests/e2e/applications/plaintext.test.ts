import { describeOnCluster, eventually, steps } from "../harness";
import {
  clusterIn,
  etcd3Image,
  expectNoPause,
  namespaceOf,
  withoutEtcd3Image,
  writeTimes,
} from "../harness/applications/example";
import { expectUnrefused } from "../harness/applications/handshakes";
import { logsDuring } from "../harness/applications/pod-logs";
import { etcdctl } from "../harness/load/etcdctl";
import { RETRIES } from "../harness/load/writers";
import { Project } from "../harness/program/project";
import { small } from "../harness/program/small";

const STEP_MS = 600_000;

const STAGES = [
  { stage: "adding", scheme: "https", starts: 1 },
  { stage: "on", scheme: "https", starts: 0 },
  { stage: "removing", scheme: "http", starts: 1 },
  { stage: "off", scheme: "http", starts: 0 },
] as const;

describeOnCluster("examples/application with a client that does not reload", describeStages, withoutEtcd3Image);

function describeStages(): void {
  const step = steps();
  let shop: Project;
  let example: Project;
  let namespace: string;
  const up = (): Promise<string> => example.pulumi("up", "--yes");

  afterAll(async () => {
    if (namespace) await clusterIn(namespace).kube.delete("v1", "Namespace", namespace);
    shop?.remove();
  });

  step(
    "it is deployed without TLS",
    async () => {
      shop = await Project.create({ main: "index.ts", program: "", packageManager: "npm", linked: true });
      example = shop.example("application");
      example.edit({ "replicas: 3,": small(3) });
      await example.pulumi("stack", "init", "dev");
      const config = [`image=${etcd3Image()}`, "reloads=false", "tls=off"];
      await example.pulumi("config", "set-all", ...config.map((pair) => `--plaintext=${pair}`));
      await example.pulumi("up", "--yes", "--skip-preview");
      namespace = await namespaceOf(example);
    },
    STEP_MS,
  );

  for (const { stage, scheme, starts } of STAGES) {
    step(
      `tls: ${stage}: it goes on writing, with ${starts ? "one restart" : "no restart"}`,
      async () => {
        const cluster = clusterIn(namespace);
        await example.pulumi("config", "set", "tls", stage);
        expectUnrefused(await logsDuring(cluster, up), "orders", starts);
        const ended = Date.now();
        await eventually(
          "a write after the update",
          RETRIES.overallMs,
          async () => (await writeTimes(cluster, scheme, "orders/")).at(-1)! > ended,
        );
        await expectNoPause(namespace, scheme);
        if (stage === "on")
          await expect(etcdctl(cluster, "http", "get", "orders")).rejects.toThrow("deadline exceeded");
      },
      STEP_MS,
    );
  }

  step("nothing is left to do", async () => {
    await example.pulumi("preview", "--diff", "--expect-no-changes");
  });
}
