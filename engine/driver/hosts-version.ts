import type { EtcdSpec, HostsAccess } from "../../config";
import { Cluster } from "../cluster";
import { type Ports, tolerate } from "../ports";
import { reportedVersion } from "../restarts";

export interface VersionInputs {
  spec: EtcdSpec;
  access: HostsAccess;
  /** The package's default. Absent if the arguments have a version. */
  defaultVersion?: string;
  /** Set by `check`: the stack's default version. It is kept while `version` is set, so that a revert returns to it. */
  keptVersion?: string;
}

/** The inputs that change when the stack's default version overrides the package's. */
export async function keepVersion(
  ports: Ports,
  olds: Partial<VersionInputs>,
  news: VersionInputs,
): Promise<Partial<VersionInputs>> {
  if (news.defaultVersion === undefined) return {};
  const version = olds.keptVersion ?? (await firstVersion(ports, olds.spec, news));
  return { keptVersion: version, spec: { ...news.spec, version } };
}

async function firstVersion(
  ports: Ports,
  last: EtcdSpec | undefined,
  { spec, access }: VersionInputs,
): Promise<string> {
  const isInDoubt = last ? last.version !== spec.version : typeof access.adopt === "string";
  if (!isInDoubt) return spec.version;
  // The binary need not be the stored version, so query the members. Other checks report hosts that do not respond.
  const known = last ?? spec;
  return (await reportedVersion(new Cluster(ports, known)).catch(tolerate("no-answer", "other"))) ?? known.version;
}
