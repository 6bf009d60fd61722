import { Cdk8sProject, KUBECTL } from "../../e2e/harness/program/cdk8s-project";
import { GITOPS } from "../changes";
import type { Lab } from "../lab";
import { applyPlainSet, restartPlainSet } from "../plain-set";
import { commandRow } from "../report/goals";

/** The command in an unchanged project of `cdk8s init`, in turns with an ordinary rolling update. Neither has clients. */
export async function gitops(lab: Lab): Promise<void> {
  const [plain, scenario] = [await lab.open("gitops-plain"), await lab.open("gitops")];
  const project = new Cdk8sProject(scenario.environment.variables);
  const update = (props: object) => {
    project.setProps(props);
    return project.update(["--yes", "--apply", KUBECTL]);
  };
  try {
    await project.install();
    await project.begin(scenario);
    project.setProps({ new: true });
    await project.shell(KUBECTL);
    await applyPlainSet(plain, undefined);
    await Promise.all([plain.membersUp(), scenario.membersUp()]);
    await lab.series(
      async (run) => {
        const rollout = { restart: `run-${run}` };
        await update({});
        const ordinary = await restartPlainSet(plain);
        return { ordinary, restart: await update({ rollout }), add: await update({ rollout, tls: { issuer: {} } }) };
      },
      (turns) => {
        const of = (name: keyof (typeof turns)[number]) => turns.map((turn) => turn[name]);
        return [
          commandRow(GITOPS.restart, of("restart"), 1, of("ordinary")),
          commandRow(GITOPS.add, of("add"), 2, of("ordinary")),
        ];
      },
    );
  } finally {
    project.remove();
  }
  await lab.clear();
}
