import { goBoolean, goInteger } from "../go-values";
import type { RuleAndFix } from "../problems";
import { mustBe } from "./flag-types";
import { gatesOf } from "./flag-values";

type Flags = Record<string, string>;
type Found = [flag: string, problem: RuleAndFix];

/** Values whose validity depends on other flags. Expects that each value in `flags` has the right type. */
export function* dependentFlagProblems(flags: Flags): Iterable<Found> {
  yield* checkpointProblems(flags);
  yield* samplingProblems(flags);
  if (goBoolean(flags["enable-log-rotation"] ?? "")) yield* rotationProblems(flags);
}

function* checkpointProblems(flags: Flags): Iterable<Found> {
  const gates = Object.fromEntries(gatesOf(flags["feature-gates"] ?? ""));
  const isOn = (flag: string, gate: string) => goBoolean(flags[flag] ?? gates[gate] ?? gates.AllAlpha ?? "");
  const [makes, persists] = ["experimental-enable-lease-checkpoint", "experimental-enable-lease-checkpoint-persist"];
  if (!isOn(persists, "LeaseCheckpointPersist") || isOn(makes, "LeaseCheckpoint")) return;
  const rule = "persists lease checkpoints without enabling them, so etcd does not start";
  yield persists in flags
    ? [persists, { rule, fix: `Set \`${makes}\` to true, too` }]
    : [
        "feature-gates",
        { rule, fix: "Write both `LeaseCheckpoint=true` and `LeaseCheckpointPersist=true`, or neither" },
      ];
}

function* samplingProblems(flags: Flags): Iterable<Found> {
  const nameOf = (flag: string): string => (flag in flags ? flag : `experimental-${flag}`);
  const flag = nameOf("distributed-tracing-sampling-rate");
  const rate = goInteger(flags[flag] ?? "0")!;
  if (!goBoolean(flags[nameOf("enable-distributed-tracing")] ?? "") || (rate >= 0n && rate <= 1_000_000n)) return;
  yield [flag, mustBe("between 0 and 1000000", "Set the number of samples per million spans")];
}

function* rotationProblems(flags: Flags): Iterable<Found> {
  const outputs = [...new Set((flags["log-outputs"] ?? "default").split(","))];
  const files = outputs.filter((output) => !/^(default|stdout|stderr)$/.test(output));
  if (files.length > 1 || (files.length === 0 && outputs.length === 1)) {
    const rule = "needs exactly one file in `log-outputs`, or etcd does not start";
    yield ["enable-log-rotation", { rule, fix: "Name one file there, or remove this flag" }];
  }
  if (isRotation(flags["log-rotation-config-json"] ?? "{}")) return;
  const fix = 'Write it as `{"maxsize": 100, "maxage": 7, "maxbackups": 3, "compress": true}`';
  yield ["log-rotation-config-json", mustBe("a JSON object with whole numbers and booleans", fix)];
}

function isRotation(json: string): boolean {
  const fits = ([key, value]: [string, unknown]): boolean =>
    /^max(size|age|backups)$/i.test(key)
      ? Number.isInteger(value ?? 0)
      : !/^(localtime|compress)$/i.test(key) || typeof (value ?? false) === "boolean";
  try {
    const parsed: unknown = JSON.parse(json) ?? {};
    return typeof parsed === "object" && !Array.isArray(parsed) && Object.entries(parsed!).every(fits);
  } catch {
    return false;
  }
}
