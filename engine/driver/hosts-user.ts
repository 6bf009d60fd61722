import { type EtcdSpec, type HostsAccess, isSystemUser } from "../../config";
import { runningUser } from "../hosts";
import { ANY_FAILURE, type HostsPorts, tolerate } from "../ports";

export interface UserInputs {
  spec: EtcdSpec;
  access: HostsAccess;
  /** Whether the arguments have no `user`. `check` removes it from the inputs. */
  hasDefaultUser?: boolean;
  /** Set by `check`: the user of an adopted cluster, unless that is the package's default. */
  keptUser?: string | undefined;
}

/** The inputs that change because an adopted cluster keeps its system user. Like a version, it becomes the stack's default. */
export async function keepUser(
  ports: HostsPorts,
  olds: Partial<UserInputs>,
  news: UserInputs,
): Promise<Partial<UserInputs>> {
  const { spec, access, hasDefaultUser } = news;
  // Other checks report hosts that do not respond.
  const adopts = hasDefaultUser && !olds.spec && access.adopt !== undefined;
  const found = adopts ? await runningUser(ports).catch(tolerate(...ANY_FAILURE)) : undefined;
  const isOther = found !== undefined && found !== spec.hosts!.user && isSystemUser(found);
  const keptUser = isOther ? found : olds.keptUser;
  if (keptUser === undefined) return {};
  return hasDefaultUser ? { keptUser, spec: { ...spec, hosts: { ...spec.hosts!, user: keptUser } } } : { keptUser };
}
