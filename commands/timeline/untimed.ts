import type { LastOperation, Timeline } from "../../components/state/outputs";

const MOVE = /: move leadership from (\S+) to (\S+)$/;

/**
 * Estimates the timeline of an operation from an earlier release, which recorded only the duration of each restart. The
 * remaining time is divided evenly among the other steps.
 */
export function estimate({ steps, restarts, durationMs, completedAt }: LastOperation): Timeline {
  const left = [...restarts];
  const restarted = steps.map((step) => (step.endsWith(`: restart ${left[0]?.member}`) ? left.shift() : undefined));
  const others = restarted.filter((restart) => !restart).length;
  const rest = restarted.reduce((sum, restart) => sum - (restart?.durationMs ?? 0), durationMs);
  const timeline: Timeline = { steps: [], leaders: [] };
  let at = Date.parse(completedAt) - durationMs;
  steps.forEach((step, index) => {
    const restart = restarted[index];
    const took = restart?.durationMs ?? Math.max(rest, 0) / others;
    const startedAt = rfc3339(at);
    timeline.steps.push({ step, startedAt, durationMs: took, ...(restart && { restart }) });
    at += took;
    const [, from, to] = MOVE.exec(step) ?? [];
    if (!from || !to) return;
    if (timeline.leaders.length === 0) timeline.leaders.push({ member: from, since: startedAt });
    timeline.leaders.push({ member: to, since: rfc3339(at) });
  });
  return timeline;
}

function rfc3339(at: number): string {
  return new Date(at).toISOString();
}
