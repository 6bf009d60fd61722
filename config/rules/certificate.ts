import { durationSeconds } from "../formats";
import { type ConfigProblem, problem } from "../problems";
import type { KeySpec } from "../types";

/** Problems with the key of a certificate or CA. */
export function* keyProblems(
  { algorithm, size, encoding }: KeySpec & { encoding?: string },
  path: string,
): Iterable<ConfigProblem> {
  if (algorithm === "Ed25519") {
    if (size !== undefined) {
      yield problem(`${path}.size`, size, "cannot be combined with Ed25519, whose keys have a fixed size", "Remove it");
    }
    if (encoding === "PKCS1") {
      yield problem(`${path}.encoding`, encoding, "must be PKCS8 with Ed25519", "Remove it or choose PKCS8");
    }
  } else if (size === undefined) {
    return;
  } else if (algorithm === "ECDSA" && ![256, 384, 521].includes(size)) {
    yield problem(`${path}.size`, size, "must be 256, 384 or 521 with ECDSA", "Choose 256");
  } else if (algorithm === "RSA" && (size < 2048 || size > 8192)) {
    yield problem(`${path}.size`, size, "must be between 2048 and 8192 with RSA", "Choose 2048, 3072 or 4096");
  }
}

/** A certificate or CA that would be renewed as soon as it is issued. */
export function* lifetimeProblems(
  duration: string,
  renewBefore: string | undefined,
  path: string,
): Iterable<ConfigProblem> {
  if (renewBefore === undefined || durationSeconds(renewBefore)! < durationSeconds(duration)!) return;
  const rule = `must be less than the duration, which is ${duration}`;
  yield problem(`${path}.renewBefore`, renewBefore, rule, "Choose about a third of the duration");
}
