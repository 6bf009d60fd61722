import type { LastOperation, RestartRecord, TimedStep, Timeline } from "../../components/state/outputs";
import type { Found } from "./record";

/** A period, in milliseconds since 1970. */
export interface Span {
  from: number;
  to: number;
}

export interface Step extends Span {
  text: string;
  pass?: string;
  restart?: RestartRecord;
}

export interface Member {
  name: string;
  restarts: Span[];
  leads: Span[];
}

/** What the page shows. */
export interface Model extends Span {
  /** The path of the stack output that holds the operation. */
  path: string;
  operation: LastOperation["operation"];
  /** By ordinal. */
  members: Member[];
  passes: (Span & { label: string })[];
  steps: Step[];
  /** Changes of the leader. */
  moves: { at: number; from: string; to: string }[];
  /** Whether the operation had steps, but the record has no times for them. */
  untimed: boolean;
}

/** What the update did while no recorded step was under way. */
const BETWEEN = {
  /** The steps that add a new CA run before the certificates are updated, and the other steps afterwards. */
  resources: "Pulumi updates the certificates and other resources",
  restart: "wait until the cluster is healthy",
  end: "check that nothing is left to do",
};

/** Shorter gaps are not shown. */
const GAP_MS = 1000;

export function modelOf({ path, operation: last, members }: Found): Model {
  const { __timeline: recorded, operation, durationMs, completedAt } = last;
  const timeline = recorded ?? { steps: [], leaders: [] };
  const to = Date.parse(completedAt);
  const steps = stepsOf(timeline.steps, to);
  const from = Math.min(to - durationMs, ...steps.map((step) => step.from));
  const leaders = leadersOf(timeline, { from, to });
  const restarts = steps.flatMap(({ from, to, restart }) => (restart ? [{ from, to, member: restart.member }] : []));
  const names = new Set([...members, ...[...restarts, ...leaders].map(({ member }) => member)]);
  const of = (all: (Span & { member: string })[], name: string) =>
    all.filter(({ member }) => member === name).map(({ from, to }) => ({ from, to }));
  return {
    path,
    operation,
    from,
    to,
    members: [...names]
      .sort((a, b) => a.localeCompare(b, "en", { numeric: true }))
      .map((name) => ({ name, restarts: of(restarts, name), leads: of(leaders, name) })),
    passes: passesOf(steps),
    steps,
    moves: leaders.slice(1).map((leader, index) => ({
      at: leader.from,
      from: leaders[index]!.member,
      to: leader.member,
    })),
    untimed: steps.length === 0 && last.steps.length > 0,
  };
}

/** The steps with their own times, and the times in between. */
function stepsOf(timed: TimedStep[], end: number): Step[] {
  let last = Date.parse(timed[0]?.startedAt ?? "");
  const steps = timed.flatMap(({ step, startedAt, durationMs, pass, restart, result }): Step[] => {
    const begun = Date.parse(startedAt);
    const to = begun + durationMs;
    const from = restart ? Math.max(begun, to - restart.durationMs) : begun;
    const before = [
      { text: BETWEEN.resources, from: last, to: begun },
      { text: BETWEEN.restart, from: begun, to: from },
    ];
    last = to;
    return [
      ...before.filter(isLong),
      {
        text: result === undefined ? step : `${step}: ${result}`,
        from,
        to,
        ...(pass && { pass }),
        ...(restart && { restart }),
      },
    ];
  });
  return [...steps, ...[{ text: BETWEEN.end, from: last, to: end }].filter(isLong)];
}

function isLong({ from, to }: Span): boolean {
  return to - from >= GAP_MS;
}

/** The first leader observed is assumed to have led from the start. */
function leadersOf({ leaders }: Timeline, { from, to }: Span): (Span & { member: string })[] {
  return leaders.map(({ member, since }, index) => {
    const next = leaders[index + 1];
    return { member, from: index === 0 ? from : Date.parse(since), to: next ? Date.parse(next.since) : to };
  });
}

function passesOf(steps: Step[]): Model["passes"] {
  const labels = new Set(steps.flatMap(({ restart }) => (restart ? [restart.pass] : [])));
  return [...labels].map((label) => {
    const own = steps.filter(({ pass, restart }) => pass === label || restart?.pass === label);
    return { label, from: own[0]!.from, to: own.at(-1)!.to };
  });
}
