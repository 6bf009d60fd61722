import { type ConfigProblem, joinPath } from "../problems";
import { isEtcdFlag } from "../rules";
import type { EtcdSpec, KeySpec, SubjectSpec } from "../types";

/** cert-manager's default key sizes, in bits. */
const KEY_SIZE = { RSA: 2048, ECDSA: 256, Ed25519: undefined };

export function keySpec({ algorithm, size }: KeySpec): KeySpec {
  return { algorithm, size: size ?? KEY_SIZE[algorithm] };
}

/** Drops empty lists: they mean the same as absent ones, and must not show up as a change. */
export function subjectSpec(subject: SubjectSpec = {}): SubjectSpec {
  return Object.fromEntries(Object.entries(subject).filter(([, value]) => value.length > 0));
}

/** Hides the value of an `extraArgs` name that no etcd release has, as for any other unknown key. */
export function withoutUnknownValues(problems: Iterable<ConfigProblem>, { extraArgs }: EtcdSpec): ConfigProblem[] {
  const unknown = Object.keys(extraArgs).filter((name) => !isEtcdFlag(name));
  const paths = unknown.map((name) => joinPath("etcd:extraArgs", name));
  return [...problems].map((found) => (paths.includes(found.path) ? { ...found, value: undefined } : found));
}
