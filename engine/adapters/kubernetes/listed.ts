import type { KubeObject } from "../../../manifests";
import type { Listed } from "../../ports";
import { programExit } from "../exit-reason";
import { containers, type PodObject } from "./pod-object";
import { rejectionIn } from "./rejection";

/** Adds the information that is only available from a Pod's logs or an Event's message. */
export function listed(object: KubeObject): Listed {
  if (object.type === "Warning" && typeof object.message === "string")
    return { ...object, rejection: rejectionIn(object.message) };
  const exits = containers(object as PodObject).flatMap(({ name, state }) => {
    if (!state?.terminated?.exitCode) return [];
    const { exitCode: code, reason = `exit code ${code}`, message = "" } = state.terminated;
    return [[name, programExit(code, reason === "OOMKilled" ? reason : reasonIn(message) || reason)] as const];
  });
  return exits.length > 0 ? { ...object, exits: Object.fromEntries(exits) } : object;
}

/** etcd's tools print stack traces and further log lines after the reason. */
function reasonIn(log: string): string {
  const lines = log.trim().split("\n");
  const logged = /"error": ?"((?:[^"\\]|\\.)*)"/.exec(lines.findLast((line) => /fatal|panic/.test(line)) ?? "")?.[1];
  const grave = /"level":"(?:fatal|panic)".*?"msg":"([^"]*)"/.exec(log)?.[1];
  const printed = lines.findLast((line) => /^(Error|panic|fatal error): /.test(line));
  return printed?.replace(/^Error: /, "") ?? logged?.replaceAll("\\", "") ?? grave ?? lines.at(-1)!;
}
