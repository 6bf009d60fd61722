import {
  certificateOf,
  configuredUsers,
  type EtcdSpec,
  gatewayActsAsServer,
  gatewayUserProblem,
  withoutCode,
} from "../../config";
import { CALL_DEADLINE_MS, isOnKubernetes, type Observation, refuse } from "../cluster";
import { tolerate } from "../ports";
import { readGiven } from "../sources";
import { commonNameOf } from "../x509";

/** The server certificate after the update. */
export interface ServerName {
  commonName: string | undefined;
  isSupplied: boolean;
}

/**
 * Throws `Refusal` if the server certificate names a user. It covers what a rule for the config cannot see: supplied
 * certificates, and users that somebody has added by hand. `onHosts`: there, the spec lacks the certificates.
 */
export async function assertServerIsNoUser(
  observation: Observation,
  previous: EtcdSpec | undefined,
  onHosts?: ServerName,
): Promise<void> {
  const { spec } = observation.cluster;
  if (!gatewayActsAsServer(spec) || spec.auth?.enabled === false) return;
  const { commonName, isSupplied } = onHosts ?? (await serverName(observation));
  if (!commonName) return;
  // The update deletes a user that has left the list.
  const isDeleted = previous !== undefined && configuredUsers(previous).includes(commonName);
  if (configuredUsers(spec).includes(commonName) || (!isDeleted && (await hasUser(observation, commonName))))
    refuse([withoutCode(gatewayUserProblem(spec, commonName, isSupplied))]);
}

async function serverName({ cluster }: Observation): Promise<ServerName> {
  const { tls } = cluster.spec;
  if (!tls?.secrets || !isOnKubernetes(cluster))
    return { commonName: certificateOf(tls, "server")?.commonName, isSupplied: false };
  return { commonName: commonNameOf((await readGiven(cluster, "server")).certificate), isSupplied: true };
}

/** A cluster that does not answer must stay open to its repair. */
async function hasUser({ cluster, pods }: Observation, name: string): Promise<boolean> {
  if (!pods.some(({ ready }) => ready)) return false;
  const { etcd } = cluster.ports;
  const found = await cluster
    .askAny(pods, async (address) => {
      const { on, denied } = await etcd.authentication(address, CALL_DEADLINE_MS);
      const isAsked = (on || cluster.spec.auth?.enabled) && denied === undefined;
      return isAsked ? etcd.accounts(address, CALL_DEADLINE_MS) : undefined;
    })
    .catch(tolerate("no-answer"));
  return found !== undefined && Object.hasOwn(found.users, name);
}
