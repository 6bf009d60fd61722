import { posix } from "node:path";
import type { HostsSpec } from "../../../../config";
import { quote, shellScript } from "../../../../manifests";
import type { AdoptionProblem } from "../../../ports";
import { SECTION, sectionsOf } from "../scripts";
import { type Candidate, mismatch, nameOf, type UserAccess } from "./candidate";
import type { RunningEtcd } from "./running";

/** Prints the input for `readAccess`. The adoption changes the owner of the data directory, but not of its parents. */
export function accessScript({ user, binary }: HostsSpec, { flags, program }: RunningEtcd): string {
  const paths = [
    ...withParents(posix.dirname(flags["data-dir"]!)),
    ...(program === binary ? withParents(program) : []),
  ];
  return shellScript([
    `echo "${SECTION}closed"`,
    `find -L ${paths.map(quote).join(" ")} -maxdepth 0 ! -perm -o=x -printf '%u %p\\n' 2>/dev/null || true`,
    `echo "${SECTION}group"`,
    `if id -u ${quote(user)} >/dev/null 2>&1 && ! getent group ${quote(user)} >/dev/null; then echo missing; fi`,
  ]);
}

function withParents(path: string): string[] {
  return path === "/" ? [path] : [...withParents(posix.dirname(path)), path];
}

export function readAccess({ user }: HostsSpec, output: string): UserAccess {
  const { closed = "", group = "" } = sectionsOf(output);
  const line = closed.split("\n").find((each) => each !== "" && !each.startsWith(`${user} `));
  return { closedPath: line?.slice(line.indexOf(" ") + 1), lacksGroup: group.trim() !== "" };
}

/** The member must be able to start as the spec's user. */
export function userProblems(member: Candidate): AdoptionProblem[] {
  const { closedPath, lacksGroup } = member.access ?? {};
  const [wanted, found] = [member.spec.hosts!.user, member.etcd.user];
  if (closedPath !== undefined && ![found, "root"].includes(wanted)) {
    const rule = `${nameOf(member)} runs as ${found}, and other users have no access to ${closedPath}`;
    return [mismatch("user", wanted, rule, `Set it to ${found}`, [["user"], found])];
  }
  const rule = `needs a group of the same name, which ${nameOf(member)} lacks`;
  return lacksGroup ? [mismatch("user", wanted, rule, `Run \`groupadd --system ${wanted}\` on every host`)] : [];
}
