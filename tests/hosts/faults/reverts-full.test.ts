import type { HostFault } from "./harness/fault";
import type { Goal } from "./harness/hosts";
import { describeHostFaults } from "./harness/suite";

const FIRST: Goal = { ca: "first" };

/** An update is killed when a step is complete, and the next one asks for the state before it. */
function reverted(
  { during, from, to }: Pick<HostFault, "during" | "from" | "to">,
  at: string,
  step: RegExp,
  restarts: HostFault["restarts"],
): HostFault {
  return {
    ...{ group: "Config reverted after an interruption", during, from, to, restarts },
    fault: `the update is killed ${at}; the config is reverted`,
    happens: async (run) => {
      const update = run.start();
      await update.reaches(step);
      await run.killAndForget(update);
      run.ask(from);
    },
  };
}

describeHostFaults([
  // The first member goes back in two passes, the others in one.
  reverted(
    { during: "adding TLS", from: {}, to: FIRST },
    "after the first member has TLS",
    /^pass 2\/2: restart /,
    [8, 9],
  ),
  reverted(
    { during: "changing the CA", from: FIRST, to: { ca: "second" } },
    "after every member serves the new certificate",
    /^install the certificate server/,
    [6, 9],
  ),
  reverted(
    { during: "removing TLS", from: FIRST, to: {} },
    "after the first member listens without TLS for peers",
    /^pass 1\/2: restart /,
    [2, 4],
  ),
]);
