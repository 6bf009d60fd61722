import { describeFault, describeOnCluster, killed, onScenario } from "../harness";
import { OLD, oldMembers, startOld, useMembers } from "../harness/operations/old-etcd";
import { atStep } from "../harness/program/moments";

const GROUP = "Taking over another StatefulSet";

describeOnCluster("faults: a migration", () => {
  const { step, current } = onScenario(
    { name: "day-two-migrate", replicas: 3, issuerKind: "Issuer" },
    async (scenario) => {
      await startOld(scenario);
      await scenario.stack.set({ "etcd:migrate.statefulSet": OLD });
    },
  );

  let own: { name: string; address: string }[] = [];

  describeFault(GROUP, step, current, {
    from: "http",
    to: "http",
    during: "taking over another StatefulSet",
    fault: "the provider is killed while the first member joins",
    edit: async (scenario) => {
      own = [...scenario.members];
      useMembers(scenario, oldMembers(scenario));
    },
    happens: async (run) => {
      await killed("provider", atStep({ during: "scale-up", kind: "promote", member: "etcd-0" }))(run);
      useMembers(run.scenario, [...own, ...oldMembers(run.scenario)]);
    },
    restarts: 0,
    takesTwoDown: "a new member counts as down until it has joined",
  });

  describeFault(GROUP, step, current, {
    from: "http",
    to: "http",
    during: "removing the members of the other StatefulSet",
    fault: "the CLI is killed after the first one has left",
    edit: async (scenario) => {
      useMembers(scenario, own);
      await scenario.stack.set({ "etcd:migrate.removeOld": "true" });
    },
    happens: killed(
      "CLI",
      atStep({ during: "migrate", member: `${OLD}-1` }, { during: "migrate", successor: `${OLD}-1` }),
    ),
    restarts: 0,
  });
});
