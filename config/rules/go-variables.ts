import { goByteCount } from "../go-values";
import { type ConfigProblem, problem, type RuleAndFix } from "../problems";
import type { EtcdSpec } from "../types";
import { isAtLeast, minorOf } from "../versions";
import { hasReference, meantNumber } from "./spellings";

/**
 * Values in `extraEnv` that make the Go runtime exit before etcd starts. Go ignores invalid values in GOGC, GOMAXPROCS,
 * GOTRACEBACK and the other GODEBUG settings.
 */
export function* goVariableProblems(spec: EtcdSpec): Iterable<ConfigProblem> {
  for (const [index, { name, value }] of spec.extraEnv.entries()) {
    const found = hasReference(value, spec) ? undefined : goVariableProblem(name, value, spec.version);
    if (found) yield problem(`extraEnv[${index}].value`, value, found.rule, found.fix);
  }
}

export function goVariableProblem(name: string, value: string, version: string): RuleAndFix | undefined {
  if (name === "GOMEMLIMIT") return memoryLimitProblem(value);
  return name === "GODEBUG" ? debugProblem(value, version) : undefined;
}

function memoryLimitProblem(value: string): RuleAndFix | undefined {
  if (value === "" || value === "off" || goByteCount(value) !== undefined) return undefined;
  const meant = meantNumber(value);
  return {
    rule: "must be a whole number with one of the units B, KiB, MiB, GiB and TiB, or `off`: etcd exits on any other GOMEMLIMIT",
    fix: meant ? `Write \`${inGoUnits(meant)}\`` : "Write a size such as `1GiB`",
  };
}

/** In the largest unit that is exact, or else rounded down to MiB. */
function inGoUnits(bytes: number): string {
  const exact = [4, 3].find((each) => bytes % 1024 ** each === 0);
  const power = exact ?? [2, 1].find((each) => bytes >= 1024 ** each) ?? 0;
  return `${Math.floor(bytes / 1024 ** power)}${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
}

/** The first releases of etcd that are built with Go 1.21 and with Go 1.24. */
const GO_1_21 = "3.5.13";
const GO_1_24 = { "3.5": "3.5.23", later: "3.6.5" };

function debugProblem(value: string, version: string): RuleAndFix | undefined {
  // If a setting appears twice, the last one wins.
  const last = (setting: RegExp): string | undefined =>
    value
      .split(",")
      .findLast((each) => setting.test(each))
      ?.replace(/^\w+=/, "");
  const cgo = Number(last(/^cgocheck=[-+]?\d+$/));
  if (cgo > 1 && cgo < 2 ** 31 && isAtLeast(version, GO_1_21))
    return { rule: `sets cgocheck to ${cgo} in GODEBUG, which makes etcd exit`, fix: "Remove that setting" };
  const fips = last(/^fips140=/)?.replace(/#.*/, "") ?? "";
  const knowsFips = isAtLeast(version, minorOf(version) === "3.5" ? GO_1_24["3.5"] : GO_1_24.later);
  // A cluster that has formed keeps running, but no member could be replaced, and no snapshot restored.
  if (knowsFips && fips === "only")
    return {
      rule: "forbids SHA-1, so etcd crashes when it forms a cluster or adds a member",
      fix: "Write `fips140=on`",
    };
  if (!knowsFips || /^(on|debug|off|)$/.test(fips)) return undefined;
  return {
    rule: `sets fips140 to \`${fips}\` in GODEBUG, which makes etcd exit`,
    fix: "Write `fips140=on` or `fips140=off`",
  };
}
