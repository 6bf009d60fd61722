import { readFileSync } from "node:fs";
import { join } from "node:path";
import { LOCK_FOLDER } from "../../unit/components/recorded-state";
import { describeOnCluster, onScenario } from "../harness";
import { environment } from "../harness/cluster/environment";
import { Cdk8sProject, KUBECTL } from "../harness/program/cdk8s-project";
import { assertNew, recordLock } from "../harness/program/recorded-state";

const RECORDING_TIMEOUT_MS = 15 * 60_000;

describeOnCluster("the lock file of this release", () => {
  const { step, current } = onScenario({ name: "state-lock", replicas: 3, issuerKind: "Issuer" });
  let project: Cdk8sProject | undefined;
  afterAll(() => project?.remove());

  step(
    "is recorded after pulumi-etcd-update has added TLS",
    async () => {
      const folder = join(process.env.PULUMI_ETCD_E2E_STATES ?? "", LOCK_FOLDER);
      assertNew(folder);
      const scenario = current();
      project = new Cdk8sProject(environment().variables);
      await project.install();
      await project.begin(scenario);
      const base = { backup: { schedule: "0 3 1 6 *", image: environment().shellImage } };
      project.setProps({ ...base, new: true });
      await project.shell(KUBECTL);
      await scenario.membersUp();
      const props = project.setProps({ ...base, tls: { issuer: {}, clients: [{ name: "checkout" }] } });
      await project.update(["--yes", "--apply", KUBECTL]);
      expect((await project.update(["--yes", "--apply", "false"])).output).toContain("No changes.");
      const lock = readFileSync(join(project.folder, "etcd.lock.json"), "utf8");
      expect(JSON.parse(lock).serial).toBeGreaterThan(0);
      recordLock(folder, lock, props, scenario.kube, await scenario.secrets());
    },
    RECORDING_TIMEOUT_MS,
  );
});
