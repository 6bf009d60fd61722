import type { Progress } from "../program/step-log";

/** The member whose restart has begun. */
export function restarting({ member, line }: Progress): string {
  if (member === undefined) throw new Error(`this step has no member: ${line}`);
  return member;
}
