import { chosenFlags } from "../setting-flags";
import type { EtcdSpec } from "../types";
import { fixOf } from "../versions";
import { type Condition, ETCD_BUGS, type EtcdBug } from "./table";

/** `hasAuth`: whether etcd's authentication is on. */
function conditionsOf(spec: EtcdSpec, hasAuth: boolean): Record<Condition, boolean> {
  const { replicas, tls, settings, maintenance, migrate } = spec;
  const flags = Object.keys(chosenFlags(spec));
  return {
    members: replicas > 1 || migrate !== undefined,
    auth: hasAuth,
    tls: tls !== undefined,
    defragment:
      (maintenance?.defragment ?? maintenance?.defragmentAbove) !== undefined ||
      flags.some((flag) => flag.endsWith("bootstrap-defrag-threshold-megabytes")),
    "http-port": settings?.httpPort !== undefined,
    crl: flags.includes("client-crl-file"),
    // No update gets this far with such a user.
    "server-user": false,
    manual: false,
  };
}

/** Whether the config expects authentication; undefined if unclear, because users may be managed by hand. */
export function configuredAuth({ auth, extraArgs }: EtcdSpec): boolean | undefined {
  if (auth) return auth.enabled !== false;
  return "auth-token" in extraArgs || undefined;
}

/** The bugs of a release that affect a config, and that a later patch release fixes. */
export function bugsOf(version: string, spec: EtcdSpec, hasAuth: boolean = configuredAuth(spec) ?? false): EtcdBug[] {
  const holds = conditionsOf(spec, hasAuth);
  return Object.values(ETCD_BUGS)
    .flat()
    .filter((bug) => fixOf(bug, version) !== undefined && (bug.when ?? []).every((condition) => holds[condition]));
}
