import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Cdk8sProject, KUBECTL } from "../../e2e/harness/program/cdk8s-project";
import { GITOPS } from "../changes";
import { sum } from "../harm";
import type { Lab } from "../lab";
import { makePlain, restartPlainSet } from "../plain-set";
import { commandRow, measured } from "../report/goals";

const NOW_MS = "$(date +%s%3N)";
const TIMED = `began=${NOW_MS}; ${KUBECTL} && echo $((${NOW_MS} - began)) >>applies`;

/**
 * The command in an unchanged project of `cdk8s init`, in turns with an ordinary rolling update of a second cluster from the same
 * app. Neither has clients.
 */
export async function gitops(lab: Lab): Promise<void> {
  const [plain, scenario] = [await lab.open("gitops-plain"), await lab.open("gitops")];
  const project = new Cdk8sProject(scenario.environment.variables);
  const update = async (props: object) => {
    const log = join(project.folder, "applies");
    project.setProps(props);
    const { ms } = await project.update(["--yes", "--apply", TIMED]);
    const applies = readFileSync(log, "utf8").trim().split("\n").map(Number);
    rmSync(log);
    return { ms, applying: { ms: sum(applies) } };
  };
  try {
    await project.install();
    for (const each of [plain, scenario]) {
      await project.begin(each);
      project.setProps({ new: true });
      await project.shell(KUBECTL);
    }
    await Promise.all([plain.membersUp(), scenario.membersUp()]);
    await makePlain(plain);
    await lab.series(
      async (run) => {
        const rollout = { restart: `run-${run}` };
        await update({});
        const idle = await project.update(["--preview"]);
        const ordinary = await restartPlainSet(plain);
        const restart = await update({ rollout });
        return { idle, ordinary, restart, add: await update({ rollout, tls: { issuer: {} } }) };
      },
      (turns) => {
        const of = <Name extends keyof (typeof turns)[number]>(name: Name) => turns.map((turn) => turn[name]);
        const applying = (name: "restart" | "add") =>
          measured(
            `${GITOPS[name]}, the time in the apply command`,
            of(name).map((each) => each.applying),
          );
        return [
          commandRow(GITOPS.restart, of("restart"), 1, of("ordinary")),
          commandRow(GITOPS.add, of("add"), 2, of("ordinary")),
          applying("restart"),
          applying("add"),
          measured(GITOPS.idle, of("idle")),
        ];
      },
    );
  } finally {
    project.remove();
  }
  await lab.clear();
}
