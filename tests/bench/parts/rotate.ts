import { ALIASES, readSerials } from "../../e2e/harness/certificates/certificates";
import { type Lab, repeat } from "../lab";
import { clusterArgs, etcdProgram, tlsFrom } from "../programs";
import { rotateRow } from "../report/goals";

export async function rotate(lab: Lab): Promise<void> {
  const stack = await lab.cluster();
  const { scenario } = stack;
  const processes = async () => (await scenario.pods()).map((pod) => `${pod.uid} ${pod.containerRestarts}`);
  const first = await processes();
  const turns = await repeat(lab.settings.runs, async (index) => {
    const idle = await stack.up();
    const before = await readSerials(scenario);
    stack.program = etcdProgram(clusterArgs(scenario, { ...tlsFrom(scenario.issuerName), rotate: `turn-${index}` }));
    const ours = await stack.up();
    const after = await readSerials(scenario);
    if (ALIASES.some((alias) => before[alias] === after[alias])) throw new Error("a certificate was not rotated");
    return { idle, ours };
  });
  const last = await processes();
  lab.record(rotateRow(turns, first.filter((each) => !last.includes(each)).length));
}
