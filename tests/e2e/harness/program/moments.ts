import { displayText, restartingText } from "../../../../rollout/plan";

/*
 * Pulumi shows a running update only as text. These patterns are made by the product's own renderer, so that tests name steps,
 * and not their words.
 */

const ANY = "\0";
const FIELDS = ["member", "heir", "subject", "source", "user", "role"];
const OPEN = {
  ...Object.fromEntries(FIELDS.map((field) => [field, ANY])),
  members: [ANY],
};

function patternOf(...texts: string[]): RegExp {
  const forms = texts.map((text) => text.replace(/[$()*+.?[\\\]^{|}]/g, "\\$&").replaceAll(ANY, ".+"));
  return new RegExp(`^(?:${forms.join("|")})(?:: .*)?$`);
}

/** Matches the line of any of these steps. A field that is left out may have any value. */
export function atStep(...steps: object[]): RegExp {
  return patternOf(...steps.map((step) => displayText({ ...OPEN, ...step })));
}

/** Only the line at the step's end, if it is also shown when it begins. */
export function withResult(step: object): RegExp {
  return patternOf(`${displayText({ ...OPEN, ...step })}: ${ANY}`);
}

/** A finished step of the first or second rolling restart. */
export function inRollingRestart(count: number, kind: "template" | "register-both" | "restart"): RegExp {
  return patternOf(displayText({ ...OPEN, during: "rolling-restart", rolling: { to: {} }, kind }, count));
}

/** The restart of a member has begun. `turn`: its place in the order. Without arguments: of any member. */
export function whileRestarting(count = ANY, turn = count === ANY ? ANY : 1): RegExp {
  return patternOf(restartingText(ANY, turn, ANY, count));
}
