import { type ConfigProblem, joinPath } from "../problems";
import { isEtcdFlag } from "../rules";
import type { EtcdSpec, KeySpec, SubjectSpec } from "../types";

/** Bits of a key: cert-manager's defaults. */
const KEY_SIZE = { RSA: 2048, ECDSA: 256, Ed25519: undefined };

export function keySpec({ algorithm, size }: KeySpec): KeySpec {
  return { algorithm, size: size ?? KEY_SIZE[algorithm] };
}

/** Without empty lists: they mean the same as absent ones, and must not show up as a change. */
export function subjectSpec(subject: SubjectSpec = {}): SubjectSpec {
  return Object.fromEntries(Object.entries(subject).filter(([, value]) => value.length > 0));
}

/** A name in `extraArgs` that no release of etcd has is an unknown key, whose value is never shown. */
export function withoutUnknownValues(problems: Iterable<ConfigProblem>, { extraArgs }: EtcdSpec): ConfigProblem[] {
  const unknown = Object.keys(extraArgs).filter((name) => !isEtcdFlag(name));
  const paths = unknown.map((name) => joinPath("etcd:extraArgs", name));
  return [...problems].map((found) => (paths.includes(found.path) ? { ...found, value: undefined } : found));
}
