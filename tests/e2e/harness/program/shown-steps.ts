import { displayText, recordedText } from "../../../../rollout/plan";
import { recordedWords } from "../../../../rollout/plan/recorded";
import { prefixRange } from "../../../../rollout/ports";
import { STEPS } from "../../../unit/rollout/plan/examples";

/*
 * Pulumi prints only text. The product's renderer makes a pattern of each step here, so that tests can compare what was printed
 * with the strings of the outputs, which never change.
 */

const FIXED = ["during", "kind", "rolling"];
const slot = (name: string) => `\0${name}\0`;
const SLOT = /\0(\w+)\0/g;

function withSlots(value, path: string) {
  if (!value || value === true || path === "validUntil") return value;
  if (Array.isArray(value)) return [slot(path)];
  if (path === "permission") {
    const key = slot("key");
    const isPrefix = value.rangeEnd === prefixRange(value.key).rangeEnd;
    const range = isPrefix ? prefixRange(key) : { key, rangeEnd: value.rangeEnd && slot("end") };
    return { ...(value.key === prefixRange("").key ? value : range), access: slot("access") };
  }
  if (typeof value !== "object") return slot(path);
  const open = ([name, each]) => [name, FIXED.includes(path + name) ? each : withSlots(each, path + name)];
  return Object.fromEntries(Object.entries(value).map(open));
}

function formOf(example, count?: string) {
  const step = withSlots(example, "");
  const shown = displayText(step, count).replace(/[$()*+.?[\\\]^{|}]/g, "\\$&");
  const source = shown.replace(
    SLOT,
    (_, name) => `(?<${name}>${/^(member|heir|count)$/.test(name) ? "[^\\s:]+" : ".+?"})`,
  );
  const recorded = step.rolling
    ? `${count ? `rolling restart ${count}: ` : ""}${recordedWords(step)}`
    : recordedText(step);
  return { pattern: new RegExp(`^${source}(?<result>: .*)?$`), recorded: recorded + slot("result") };
}

// The examples of a recovery are those of hosts, whose volumes have another name.
const FORMS = STEPS.flatMap((step) => (step.onHosts ? [step, { ...step, onHosts: false }] : [step])).flatMap((step) => [
  formOf(step),
  formOf(step, slot("count")),
]);

/** The step of a printed line in the words of the outputs, with the number of its rolling restart. Undefined if it is no step. */
export function asRecorded(line: string): string | undefined {
  const form = FORMS.find(({ pattern }) => pattern.test(line));
  return form?.recorded.replace(SLOT, (_, name) => form.pattern.exec(line).groups[name] ?? "");
}
