import { type ConfigProblem, problem } from "../problems";
import { versionInTag } from "../rules";
import { keyName } from "../terms";
import type { EtcdSpec } from "../types";
import { isAtLeast, minorOf, newestPatch } from "../versions";
import { bugsOf } from "./affected";
import type { EtcdBug } from "./table";

export const BUGS_PAGE = "docs/reference/etcd-bugs.md";

/** How many bugs a warning describes. For the rest, it gives only the advisories and a count. */
const DESCRIBED = 4;

/** Facts about a cluster that are not in its config. */
export interface BugFacts {
  /** The release that members run after the update. Default: the configured release. */
  version?: string;
  /** Whether etcd's authentication is on. */
  hasAuth?: boolean | undefined;
  /** On hosts: the oldest release that is installed at the path of the binary. */
  installed?: string | undefined;
  /** On hosts: whether the binary was copied from `binary.file`. */
  isCopied?: boolean | undefined;
}

/** The configured release. A version in the image tag takes precedence. */
export function configuredVersion({ image, version }: EtcdSpec): string {
  return versionInTag(image) ?? version;
}

/** A warning about the known bugs that affect a config; undefined if there are none. */
export function bugWarning(spec: EtcdSpec, facts: BugFacts = {}): ConfigProblem | undefined {
  const { version = configuredVersion(spec), hasAuth } = facts;
  const bugs = bugsOf(version, spec, hasAuth);
  if (bugs.length === 0) return undefined;
  const target = newestPatch(minorOf(version))!;
  const count = bugs.length === 1 ? "a known bug that affects" : "known bugs that affect";
  const rule = `etcd ${version} has ${count} this config: ${listed(bugs)} (${BUGS_PAGE})`;
  if (spec.hosts) return problem("binary", undefined, rule, fixOnHosts(spec, target, facts));
  // The spec cannot distinguish the default image from the same image set explicitly.
  return spec.image === `quay.io/coreos/etcd:v${spec.version}`
    ? problem(
        "version",
        undefined,
        rule,
        `Set ${keyName("version")} to ${target}, and remove ${keyName("image")} if it is set`,
      )
    : problem(
        "image",
        undefined,
        rule,
        `Set ${keyName("image")} to an image of etcd ${target}, and ${keyName("version")} to ${target}`,
      );
}

function listed(bugs: EtcdBug[]): string {
  const described = bugs
    .slice(0, DESCRIBED)
    .map(({ effect, advisory }) => (advisory ? `${effect} (${advisory})` : effect));
  const others = bugs.slice(DESCRIBED);
  if (others.length === 0) return described.join("; ");
  const advisories = others.flatMap(({ advisory }) => advisory ?? []);
  const including = advisories.length > 0 ? `, including ${advisories.join(", ")}` : "";
  return `${described.join("; ")}; and ${others.length} more${including}`;
}

/** On hosts, `version` installs nothing, and replacing the binary in place restarts no member. */
function fixOnHosts({ hosts }: EtcdSpec, target: string, { installed, isCopied }: BugFacts): string {
  const restart = `${keyName("rollout.restart")} to a new value`;
  if (isCopied)
    return `Set ${keyName("binary.file")} and ${keyName("binary.sha256")} to those of etcd ${target}, and ${keyName("version")} to ${target}`;
  if (installed !== undefined && minorOf(installed) === minorOf(target) && isAtLeast(installed, target))
    return `The hosts have etcd ${installed} already. To run it, set ${keyName("version")} to ${installed}, and ${restart}`;
  return `Install etcd ${target} as ${hosts!.binary} on every host. Then set ${keyName("version")} to ${target}, and ${restart}`;
}
