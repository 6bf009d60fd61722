import { whileRestarting } from "./moments";
import { asRecorded } from "./shown-steps";

const ROLLING = /^ *Rolling restart (\d+) of \d+: .*\n *(.*)(?:\n *the peer URL of each changes to (\w+))?/gm;
const TURN = /^(?:then )?(\S+)(?: \(the leader; hands over to (\S+)\))?$/;

/** A NUL marks each line as a step that needs no translation. */
function stepsOfRestart(_: string, number: string, order: string, scheme: string | undefined): string {
  const steps = order.split(", ").flatMap((turn) => {
    const [, member, heir] = TURN.exec(turn) ?? [];
    return [
      ...(heir ? [`move leadership from ${member} to ${heir}`] : []),
      `restart ${member}`,
      ...(scheme ? [`register the peer URL of ${member}: ${scheme}`] : []),
    ];
  });
  return steps.map((step) => `\0rolling restart ${number}: ${step}`).join("\n");
}

/** The steps that a preview printed, without duplicates, in the words of `asPlanned`. */
export function planLines(printed: string): string[] {
  const lines = printed.replace(ROLLING, stepsOfRestart).split("\n");
  return [
    ...new Set(lines.flatMap((line) => (line.startsWith("\0") ? line.slice(1) : (asRecorded(line.trim()) ?? [])))),
  ];
}

/** Recorded steps with numbered rolling restarts, and without the preparations for a restart, which no preview lists. */
export function asPlanned(recorded: string[]): string[] {
  const labels: string[] = [];
  return recorded.flatMap((step) => {
    const [, label, text = ""] = /^(pass \d+\/\d+|widen|settle|move|repair): (.*)/.exec(step) ?? [];
    if (!label) return step;
    if (labels.at(-1) !== label) labels.push(label);
    return /^set the member template|^register the peer URLs/.test(text)
      ? []
      : `rolling restart ${labels.length}: ${text}`;
  });
}

/** The row of a resource during an update: its status, the changed fields, and its last message. */
const ROW = /^ .*? (?:creat|updat)(?:ing|ed) \([\dhms.]+\) (?:\[diff: [^\]]*\];? ?)?(.*)$/;

/**
 * The progress messages of an update so far: one for each completed step (`rolling restart 1: restart etcd-0: serving again
 * after 1.2 s`), and one when a restart begins (`rolling restart 1: restarting etcd-0 (1 of 3)`).
 */
export function progressMessages(printed: string): string[] {
  const complete = printed.slice(0, printed.lastIndexOf("\n") + 1);
  const lines = complete.split("\n").flatMap((line) => {
    const message = ROW.exec(line)?.[1]?.trim();
    return message && (asRecorded(message) || whileRestarting().test(message)) ? [message] : [];
  });
  return [...new Set(lines)];
}

/** The completed steps, in the words of the outputs. */
export function doneSteps(printed: string): string[] {
  return progressMessages(printed).flatMap((line) => asRecorded(line) ?? []);
}

/**
 * The first difference between the steps of a preview and those of the update; undefined if there is none. If the
 * leader changed in between, the order of members and the moves of leadership may differ.
 */
export function planDifference(printed: string[], recorded: string[], leaderChanged: boolean): string | undefined {
  const done = asPlanned(recorded);
  const [expected, actual] = leaderChanged ? [withoutOrder(printed), withoutOrder(done)] : [printed, done];
  const length = Math.max(expected.length, actual.length);
  for (let index = 0; index < length; index++) {
    if (expected[index] === actual[index]) continue;
    return `step ${index + 1}: preview printed ${quote(expected[index])}, the run recorded ${quote(actual[index])}`;
  }
  return undefined;
}

/** The leader that a preview named; undefined if the preview did not know it. */
export function predictedLeader(printed: string): string | undefined {
  return /(\S+) leads now and is restarted last/.exec(printed)?.[1];
}

function withoutOrder(steps: string[]): string[] {
  return steps.filter((step) => !step.includes("move leadership")).sort();
}

function quote(step: string | undefined): string {
  return step === undefined ? "nothing" : `"${step}"`;
}
