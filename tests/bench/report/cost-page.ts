import { tableHead, tableLine } from "../../e2e/harness/reports/rows";
import { median } from "./results";

export const COST_PAGE = "docs/reports/tls-cost.md";

const VARIANTS = { plain: "no TLS", tls: "mTLS", split: "mTLS and `httpPort`", ecdsa: "the same with ECDSA keys" };
const WORK = {
  writes: "10,000 writes of 1 kB",
  reads: "10,000 reads",
  events: "30,000 watch events",
  connections: "300 new connections",
};
const GOAL = 1.15;

export type Variant = keyof typeof VARIANTS;
/** Milliseconds of CPU time. */
export type Costs = Record<keyof typeof WORK, number>;

/** `origin`: a sentence on the commit and the machine. */
export function costPage(samples: Record<Variant, Costs[]>, origin: string): string {
  const all = (variant: Variant, work: keyof Costs): number[] => samples[variant].map((each) => each[work] / 1000);
  const ratio = (variant: Variant, work: keyof Costs): number =>
    median(all(variant, work).map((time, run) => time / all("plain", work)[run]!));
  const cell = (variant: Variant, work: keyof Costs): string => {
    const [middle, low, high] = [
      median(all(variant, work)),
      Math.min(...all(variant, work)),
      Math.max(...all(variant, work)),
    ].map((each) => each.toFixed(2));
    return `${middle} s (${low} to ${high})${variant === "plain" ? "" : `, **${ratio(variant, work).toFixed(2)}**`}`;
  };
  const works = Object.keys(WORK) as (keyof Costs)[];
  const rows = works.map((work) =>
    tableLine([WORK[work], ...Object.keys(VARIANTS).map((each) => cell(each as Variant, work))]),
  );
  const missed = works
    .filter((work) => work !== "connections" && !(ratio("split", work) <= GOAL))
    .map((work) => WORK[work]);
  return `# CPU overhead of TLS

The table has the CPU time of three members together, as the median and the range of ${samples.plain.length} runs. The bold figure is the median ratio to the
time without TLS in the same run. Keys are RSA 2048, which is the default, except in the last column.

${[...tableHead(["work", ...Object.values(VARIANTS)]), ...rows].join("\n")}

With [\`settings.httpPort\`](../http-port.md), the goal for writes, reads and watch events is a ratio of at most ${GOAL}.
${missed.length > 0 ? `It is missed for ${new Intl.ListFormat("en").format(missed)}.` : "All three meet it."}

## Method

\`make bench PARTS=cost\` writes this page. ${origin}

Pulumi deploys four clusters with the defaults, and those with TLS have \`tls.issuer\`, so their peers use mTLS too. The clusters take ten turns in
each run. One Go client sends 50 requests at a time, spread over the members, and its reads are linearizable. For the events, 100 watches follow
300 changes of one key. Each new connection reads one key. The times come from the members' metric \`process_cpu_seconds_total\`. Everything
shares one machine, with volumes in memory.
`;
}
