import {
  type CodedProblem,
  codedProblem,
  type EtcdSpec,
  keyName,
  ownCertificates,
  roleOf,
  type UserSpec,
} from "../../config";
import { hasKubernetes, type Observation, refuse } from "../cluster";
import { tolerate } from "../ports";
import { userNamesOf } from "./names";
import { unlessMissing } from "./needed";
import { checkPassword } from "./password-check";

/** etcd tells that a user takes no password before it compares the password. */
const ANY_PASSWORD = "unknown";

/**
 * Throws `Refusal` if the update takes the certificate from a user that etcd accepts no password for. etcd reveals that
 * only while authentication is on, so `settleAccounts` checks again when it turns authentication on.
 */
export async function assertUsersCanSignIn(observation: Observation, previous: EtcdSpec | undefined): Promise<void> {
  if (!hasKubernetes(observation) || !previous || !observation.pods.some(({ ready }) => ready)) return;
  const { cluster } = observation;
  const { auth } = cluster.spec;
  if (auth?.enabled === false) return;
  const problems: CodedProblem[] = [];
  // Without a list, the users of the last update stay. One at a time, because each check costs a bcrypt computation.
  for (const user of auth?.users ?? previous.auth?.users ?? []) {
    if (!losesCertificate(user, previous, cluster.spec)) continue;
    const { name } = user;
    const [{ password = ANY_PASSWORD } = {}] = auth?.users ? await unlessMissing(cluster, user) : [];
    const found = await checkPassword(observation, { name, password }).catch(tolerate("no-answer"));
    if (found === "impossible") problems.push(cutOff(name));
  }
  refuse(problems);
}

/** A user without a Secret that only loses its entry of `tls.clients` may have a certificate from elsewhere. */
function losesCertificate({ name, secretName }: UserSpec, previous: EtcdSpec, spec: EtcdSpec): boolean {
  if (previous.tls?.client.auth !== "required") return false;
  if (spec.tls?.client.auth !== "required") return true;
  return secretName !== undefined && hasCertificate(previous, name) && !hasCertificate(spec, name);
}

function hasCertificate(spec: EtcdSpec, user: string): boolean {
  return ownCertificates(spec.tls).some(
    ({ alias, commonName }) => roleOf(alias) === "client" && userNamesOf(spec, commonName).includes(user),
  );
}

function cutOff(name: string): CodedProblem {
  return codedProblem(
    "ETCD_AUTH_FAILED",
    `auth.users[${name}]`,
    undefined,
    "could not sign in after this update: no certificate names it then, and etcd accepts no password for a user that was created without one",
    `First replace it with a user that has another name and a secretName, in an update that does not change ${keyName("tls")}: see docs/access.md#users-without-a-password`,
  );
}
