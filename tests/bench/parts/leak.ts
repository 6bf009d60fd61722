import { setTimeout as sleep } from "node:timers/promises";
import { LeakedCopy } from "../../e2e/harness/certificates/leaked-copy";
import { OVER_TLS } from "../../e2e/harness/operations/change";
import type { Lab } from "../lab";
import { type Args, clusterArgs, etcdProgram, ownIssuer } from "../programs";
import { leakRow } from "../report/goals";
import { alone, loaded } from "../served";
import { USERS_ROUND_TRIP_MS } from "../settings";

/** The time from the start of an update until the watch of a leaked key ends, for each remedy. */
export async function leak(lab: Lab): Promise<void> {
  const state = { ca: 1, generation: 1, left: Array.from({ length: lab.settings.runs }, (_, run) => `leaving-${run}`) };
  const tls = (): Args => ({
    ...ownIssuer(state.ca),
    clients: [{ name: "orders", generation: state.generation }, ...state.left.map((name) => ({ name }))].map(
      (each) => ({ ...each, reloads: true }),
    ),
  });
  const stack = await alone(lab, "leak", (scenario) => lab.deploy(scenario, etcdProgram(clusterArgs(scenario, tls()))));
  const { scenario } = stack;
  let updates = 0;
  const untilShutOut = async (client: string, edit: () => unknown): Promise<{ ms: number }> => {
    const name = `leak-${++updates}`;
    const copy = await LeakedCopy.of(scenario, `etcd-client-${client}-cert`, `${name}-copy`);
    edit();
    stack.program = etcdProgram(clusterArgs(scenario, tls()));
    return loaded(scenario, name, OVER_TLS, async () => {
      await copy.watch("e2e/");
      const startedAt = Date.now();
      await stack.upBesideClients(USERS_ROUND_TRIP_MS).finally(() => sleep(3000).then(() => copy.stop()));
      if (Date.now() - copy.lastEventAt < 2000) throw new Error("the copy still reads after the update");
      return { ms: copy.lastEventAt - startedAt };
    });
  };
  await lab.series(
    async () => ({
      removal: await untilShutOut(state.left.at(-1)!, () => state.left.pop()),
      generation: await untilShutOut("orders", () => state.generation++),
      rotation: await untilShutOut("orders", () => state.ca++),
    }),
    (turns) => {
      const side = (key: keyof (typeof turns)[number]) => turns.map((turn) => turn[key]);
      return [
        leakRow("removing the client", side("removal"), side("rotation")),
        leakRow("a new `generation`", side("generation"), side("rotation")),
      ];
    },
  );
  await lab.clear();
}
