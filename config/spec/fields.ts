import type { KeySpec, SubjectSpec } from "../types";

/** Bits of a key: cert-manager's defaults. */
const KEY_SIZE = { RSA: 2048, ECDSA: 256, Ed25519: undefined };

export function keySpec({ algorithm, size }: KeySpec): KeySpec {
  return { algorithm, size: size ?? KEY_SIZE[algorithm] };
}

/** Without empty lists: they mean the same as absent ones, and must not show up as a change. */
export function subjectSpec(subject: SubjectSpec = {}): SubjectSpec {
  return Object.fromEntries(Object.entries(subject).filter(([, value]) => value.length > 0));
}
