import type { MemberStatus } from "../../ports";

const ALARM = /\balarm:\s*(\w+)/;

/** etcd lists alarms among the errors of a status. It prints their member IDs in decimal, and leaves 0 out. */
export function statusErrors(lines: string[]): Pick<MemberStatus, "alarms" | "errors"> {
  const alarms = lines.flatMap((line) => {
    const name = ALARM.exec(line)?.[1];
    return name ? { name, member: BigInt(/memberID:\s*(\d+)/.exec(line)?.[1] ?? 0).toString(16) } : [];
  });
  return { alarms, errors: lines.filter((line) => !ALARM.test(line)) };
}
