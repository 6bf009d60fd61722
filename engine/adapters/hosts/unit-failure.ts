import type { LivePod } from "../../ports";
import { exitLine } from "../exit-reason";

/** Why a service has no process; empty if it is only about to start. `log` is present only after a failure. */
export function unitFailure(service: Record<string, string>, log: string, isIdle: boolean): Pick<LivePod, "failure"> {
  const { Result = "success", ExecMainStatus } = service;
  if (Result === "oom-kill")
    return { failure: { kind: "memory", cause: "etcd was killed because it ran out of memory" } };
  if (Result === "success" && !log.trim())
    return isIdle ? { failure: { kind: "crash", cause: "the service is stopped" } } : {};
  const how = Result === "success" ? "" : ` (${Result}, exit status ${ExecMainStatus})`;
  return { failure: { kind: "crash", cause: `the service has failed${how}${exitLine(log)}` } };
}
