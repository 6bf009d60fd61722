import { describeCreation, describeFault, describeOnCluster, onScenario } from "../harness";
import { INTERRUPTIONS, OPERATIONS, type Operation, prepareFor } from "../harness/cases/interrupted";
import type { Count } from "../harness/operations/fault";
import { atStep, inRollingRestart, type Moment } from "../harness/program/moments";

/** When an update is interrupted and the config is reverted. */
interface TurningPoint {
  at: string;
  moment: Moment;
  how: keyof typeof INTERRUPTIONS;
  /**
   * Members that were restarted until then restart once more for each pass that is reverted. The provider notices after
   * three seconds that its CLI was killed.
   */
  restarts: Count;
}

const POINTS: Record<Operation, TurningPoint[]> = {
  add: [
    {
      at: "after the first member has TLS",
      moment: inRollingRestart(2, "restart"),
      how: "provider",
      restarts: [8, 9],
    },
  ],
  remove: [
    {
      at: "after the first member has no TLS",
      moment: inRollingRestart(2, "restart"),
      how: "cli",
      restarts: [8, 10],
    },
  ],
  issuer: [
    {
      at: "after every member serves the new certificates",
      moment: atStep({ kind: "await-serving" }),
      how: "cli",
      restarts: [6, 9],
    },
  ],
};

for (const operation of Object.keys(POINTS) as Operation[]) {
  const { during, from, edit } = OPERATIONS[operation];
  describeOnCluster(`faults: ${during} is interrupted, and the config is reverted`, () => {
    const { step, current } = onScenario(
      { name: `revert-${operation}`, replicas: 3, issuerKind: "Issuer" },
      (scenario) => prepareFor(operation, scenario),
    );

    describeCreation(`created over ${from}`, step, current, from);

    for (const { at, moment, how, restarts } of POINTS[operation]) {
      describeFault("Config reverted after an interruption", step, current, {
        during,
        fault: `${INTERRUPTIONS[how].words} ${at}; the config is reverted`,
        from,
        to: from,
        retry: { eitherScheme: true },
        happens: async (run) => {
          const { stack } = run.scenario;
          const before = stack.saveConfig();
          await edit(run.scenario);
          const update = run.start();
          await update.said(moment);
          await INTERRUPTIONS[how].interrupt(run, update);
          stack.restoreConfig(before);
        },
        restarts,
      });
    }
  });
}
