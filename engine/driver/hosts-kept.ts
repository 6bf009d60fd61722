import { type EtcdSpec, type HostsAccess, isSystemUser } from "../../config";
import { Cluster } from "../cluster";
import { runningUser } from "../hosts";
import { ANY_FAILURE, type HostsPorts, type Ports, tolerate } from "../ports";
import { reportedVersion } from "../restarts";

/** The defaults that a running cluster on hosts must not lose. */
export interface KeptInputs {
  spec: EtcdSpec;
  access: HostsAccess;
  /** The package's default. Absent if the arguments have a version. */
  defaultVersion?: string;
  /** Set by `check`: the stack's default version. It is kept while `version` is set, so that a revert returns to it. */
  keptVersion?: string;
  /** Whether the arguments have no `user`. `check` removes it from the inputs. */
  hasDefaultUser?: boolean;
  /** Set by `check`: the user of an adopted cluster, unless that is the package's default. */
  keptUser?: string | undefined;
  /** Set by `check`: whether the cluster was adopted without `tls.peer.membersOnly`, and has run without it since. */
  keepsOpenPeers?: true | undefined;
}

/** The inputs that change when the stack's default version overrides the package's. */
export async function keepVersion(
  ports: Ports,
  olds: Partial<KeptInputs>,
  news: KeptInputs,
): Promise<Partial<KeptInputs>> {
  if (news.defaultVersion === undefined) return {};
  const version = olds.keptVersion ?? (await firstVersion(ports, olds.spec, news));
  return { keptVersion: version, spec: { ...news.spec, version } };
}

async function firstVersion(ports: Ports, last: EtcdSpec | undefined, { spec, access }: KeptInputs): Promise<string> {
  const isInDoubt = last ? last.version !== spec.version : typeof access.adopt === "string";
  if (!isInDoubt) return spec.version;
  // The binary need not be the stored version, so query the members. Other checks report hosts that do not respond.
  const known = last ?? spec;
  return (await reportedVersion(new Cluster(ports, known)).catch(tolerate("no-answer", "other"))) ?? known.version;
}

/** The inputs that change because an adopted cluster keeps its system user. Like a version, it becomes the stack's default. */
export async function keepUser(
  ports: HostsPorts,
  olds: Partial<KeptInputs>,
  news: KeptInputs,
): Promise<Partial<KeptInputs>> {
  const { spec, access, hasDefaultUser } = news;
  // Other checks report hosts that do not respond.
  const adopts = hasDefaultUser && !olds.spec && access.adopt !== undefined;
  const found = adopts ? await runningUser(ports).catch(tolerate(...ANY_FAILURE)) : undefined;
  const isOther = found !== undefined && found !== spec.hosts!.user && isSystemUser(found);
  const keptUser = isOther ? found : olds.keptUser;
  if (keptUser === undefined) return {};
  return hasDefaultUser ? { keptUser, spec: { ...spec, hosts: { ...spec.hosts!, user: keptUser } } } : { keptUser };
}

/** The inputs that change because an adopted cluster keeps its peer port as it was, also after `adopt` is removed. */
export function keepPeers(olds: Partial<KeptInputs>, { spec }: Pick<KeptInputs, "spec">): Partial<KeptInputs> {
  const wasAdopted = olds.keepsOpenPeers || olds.access?.adopt === true;
  if (!wasAdopted || !olds.spec?.tls || olds.spec.tls.peer || !spec.tls) return {};
  const { peer: _, ...tls } = spec.tls;
  return { keepsOpenPeers: true, ...(spec.defaulted?.includes("membersOnly") && { spec: { ...spec, tls } }) };
}
