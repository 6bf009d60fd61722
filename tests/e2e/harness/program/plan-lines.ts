/** A step as previews print it and updates record it: `pass 1/2: restart etcd-0`, `ask Issuer etcd-ca for its CA`. */
const STEP = new RegExp(
  [
    String.raw`(?:pass \d+/\d+|widen|settle|move|grow|shrink|maintenance|replace|restore|recover|migrate|users): .*`,
    String.raw`ask \S+ \S+ for its CA`,
    String.raw`ask \S+ \S+ whether it has renewed .*`,
    "trust bundle: (?:add|drop) .*",
    "volumes: grow to .*",
    String.raw`(?:restore|reissue) Certificate \S+(?:: .*)?`,
    String.raw`restart the application \S+`,
    "copy the (?:old|new) server certificate to Secret .*",
    String.raw`delete Secret \S+`,
    "wait until every member serves its new certificates",
    String.raw`cancel the downgrade to etcd \S+`,
    String.raw`enable the downgrade to etcd \S+, and wait .*`,
    "make every member write a snapshot, .*",
    String.raw`wait until the cluster speaks etcd \S+`,
  ]
    .map((form) => `^${form}$`)
    .join("|"),
);

/** All steps of a pass, as previews print them: `widen: restart etcd-1; move leadership from etcd-0 to etcd-1; ...`. */
const PASS = /^(pass \d+\/\d+|widen|settle|move|grow|shrink|maintenance|replace|restore|recover|migrate|users): (.*)$/;

/** The steps on a line; none if the line has anything else, like the row of a resource with its last message. */
function stepsOf(line: string): string[] {
  const [, label, inPass] = PASS.exec(line) ?? [];
  const steps =
    inPass === undefined ? line.split(/; (?!if so)/) : inPass.split("; ").map((step) => `${label}: ${step}`);
  return steps.every((step) => STEP.test(step)) ? steps : [];
}

/** Steps of the resource TrustBundle, which comes before Rollout. */
const WIDENING = /^(?:ask |trust bundle: add |copy the old server |widen: )/;

/**
 * The steps that a preview printed, without duplicates, in the order in which an update carries them out. Pulumi groups
 * the messages by resource, and prints the groups in any order.
 */
export function planLines(printed: string): string[] {
  const lines = printed.split("\n").flatMap((line) => stepsOf(line.trim()));
  const unique = [...new Set(lines)];
  return [...unique.filter((line) => WIDENING.test(line)), ...unique.filter((line) => !WIDENING.test(line))];
}

/** The row of a resource during an update: its status, the changed fields, and its last message. */
const ROW = /^ .*? (?:creat|updat)(?:ing|ed) \([\dhms.]+\) (?:\[diff: [^\]]*\];? ?)?(.*)$/;

/**
 * The progress messages of an update so far: one for each completed step (`pass 1/2: restart etcd-0: serving again
 * after 1.2 s`), and one when a restart begins (`pass 1/2: restarting etcd-0 (1 of 3)`).
 */
export function progressMessages(printed: string): string[] {
  const complete = printed.slice(0, printed.lastIndexOf("\n") + 1);
  const lines = complete.split("\n").flatMap((line) => {
    const message = ROW.exec(line)?.[1]?.trim();
    return message && STEP.test(message) ? [message] : [];
  });
  return [...new Set(lines)];
}

/** The completed steps. */
export function doneSteps(printed: string): string[] {
  return progressMessages(printed).filter((line) => !/: restarting \S+ \(\d+ of \d+\)$/.test(line));
}

/**
 * The first difference between the steps of a preview and those of the update; undefined if there is none. If the
 * leader changed in between, the order of members and the moves of leadership may differ.
 */
export function planDifference(printed: string[], recorded: string[], leaderChanged: boolean): string | undefined {
  const [expected, actual] = leaderChanged ? [withoutOrder(printed), withoutOrder(recorded)] : [printed, recorded];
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
