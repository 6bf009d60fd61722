import { ALIASES, readSerials } from "../../e2e/harness/certificates/certificates";
import { type Lab, repeat } from "../lab";
import { clusterArgs, etcdProgram, tlsFrom } from "../programs";
import { rotateRow } from "../report/goals";
import { median } from "../report/results";

const STEPS = {
  "ask the issuer for its CA": /^ask /,
  "reissue three certificates": /^reissue /,
  "wait until the members serve them": /^wait until /,
};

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
    return { idle, ours, steps: await stack.steps() };
  });
  const last = await processes();
  lab.record(rotateRow(turns, first.filter((each) => !last.includes(each)).length));
  for (const [what, pattern] of Object.entries(STEPS)) {
    const times = turns.map(({ steps }) =>
      steps.reduce((ms, each) => ms + (pattern.test(each.step) ? each.durationMs : 0), 0),
    );
    lab.record({ what: `rotate: ${what}`, stepMs: median(times) });
  }
}
