import { chart } from "./chart";
import type { Model, Step } from "./model";
import { TITLES } from "./record";
import { STYLE } from "./style";
import { clock, count, day, duration, escaped } from "./text";
import { slowest, type Write } from "./writes";

/** The whole page, with no external resources. */
export function page(model: Model, writes?: Write[]): string {
  const isEmpty = model.steps.length === 0;
  // Omit the duration if there are no steps. It would be misleading, because new members start only afterwards.
  const title = `${TITLES[model.operation]}${isEmpty ? "" : ` in ${duration(model.to - model.from)}`}`;
  const until = `${clock(model.from)} to ${clock(model.to)} UTC`;
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${escaped(title)}</title>
<style>${STYLE}</style>
</head>
<body>
<h1>${escaped(title)}</h1>
<p class="when">${day(model.from)}, ${until}${model.path ? ` · ${escaped(model.path)}` : ""}</p>
${model.untimed ? '<p class="note">No times were recorded for the steps of this operation.</p>' : details(model, writes)}
</body>
</html>
`;
}

function details(model: Model, writes: Write[] | undefined): string {
  const isEmpty = model.steps.length === 0;
  return `<dl>
${facts(model, writes)
  .map(([name, value]) => `<div><dt>${escaped(name)}</dt><dd>${escaped(value)}</dd></div>`)
  .join("\n")}
</dl>
${isEmpty && !writes ? "" : figure(model, writes)}
${isEmpty ? "<p>No member was restarted, and no other steps were necessary.</p>" : table(model)}`;
}

function figure(model: Model, writes: Write[] | undefined): string {
  return `<figure>
${legend(model, writes)}
<div class="wide">
${chart(model, writes)}
</div>
</figure>`;
}

type Fact = [name: string, value: string];

/** The cost of the operation. */
function facts({ members, passes, moves }: Model, writes: Write[] | undefined): Fact[] {
  const restarts = members.flatMap(({ name, restarts }) => restarts.map(({ from, to }) => ({ name, ms: to - from })));
  const [longest] = restarts.sort((a, b) => b.ms - a.ms);
  const ofWrites = writes ? factsOfWrites(writes) : [];
  if (!longest) return [["Restarts", "none"], ...ofWrites];
  return [
    ["Restarts", `${restarts.length} in ${count(passes.length, "rolling restart")}`],
    ["Longest restart", `${duration(longest.ms)} (${longest.name})`],
    ["Leadership moved", moves.length === 0 ? "never" : count(moves.length, "time")],
    ...ofWrites,
  ];
}

function factsOfWrites(writes: Write[]): Fact[] {
  const failed = writes.filter(({ ok }) => !ok).length;
  return [
    ["Writes", `${writes.length}, ${failed || "none"} failed`],
    ["Slowest write", duration(slowest(writes))],
  ];
}

function legend({ members, steps }: Model, writes: Write[] | undefined): string {
  const hasRestarts = members.some(({ restarts }) => restarts.length > 0);
  const hasLeader = members.some(({ leads }) => leads.length > 0);
  const entries = [
    hasRestarts && ["restart", "restarts: from the eviction until the cluster was healthy again"],
    hasLeader && ["leader", "leads"],
    members.length > 0 && ["follower", hasLeader ? "follows" : "no restart"],
    steps.some(({ restart }) => !restart) && ["other", "other steps"],
    writes?.some(({ ok }) => !ok) && ["failed", "failed write"],
  ];
  const shown = entries.flatMap((entry) => (entry ? [`<span><i class="${entry[0]}"></i>${entry[1]}</span>`] : []));
  return `<figcaption>${shown.join("\n")}</figcaption>`;
}

function table({ steps, from, to }: Model): string {
  const percent = (ms: number) => `${((100 * ms) / Math.max(to - from, 1)).toFixed(2)}%`;
  const row = (step: Step) => {
    const place = `left:${percent(step.from - from)};width:${percent(step.to - step.from)}`;
    const bar = `<i class="${step.restart ? "restart" : "other"}" style="${place}"></i>`;
    return `<tr><td>${clock(step.from)}</td><td>${duration(step.to - step.from)}</td><td class="bar">${bar}</td><td>${escaped(step.text)}</td></tr>`;
  };
  return `<table>
<thead><tr><th>Start</th><th>Took</th><th></th><th>Step</th></tr></thead>
<tbody>
${steps.map(row).join("\n")}
</tbody>
</table>`;
}
