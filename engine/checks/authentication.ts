import { type CodedProblem, certificateOf, codedProblem, type EtcdSpec, keyName, maintainsUsers } from "../../config";
import { quote } from "../../manifests";
import {
  AUTH_PATH,
  CALL_DEADLINE_MS,
  type Cluster,
  isOnKubernetes,
  makeSecret,
  ROOT,
  readUser,
  refuse,
  showsCertificates,
} from "../cluster";
import { type Authentication, type LivePod, type MemberAddress, tolerate } from "../ports";
import { jwtProblems } from "./jwt";

/**
 * Throws `Refusal` if etcd's authentication is enabled and the update has no user with the root role, or will have none
 * after a TLS change. Only such a user may read the members' status, transfer the leadership and register peer URLs. Does
 * not throw if the cluster does not answer.
 */
export async function assertAuthentication(cluster: Cluster, pods: LivePod[], previous?: EtcdSpec): Promise<void> {
  const { spec } = cluster;
  if (spec.auth && isOnKubernetes(cluster)) {
    await readUser(cluster.ports, spec.namespace, spec.auth);
    refuse(await jwtProblems(cluster));
  }
  // Only a new password in the same Secret is set without the old one. An older config may name a Secret that has leaked.
  refuse(await denialProblems(cluster, pods, previous?.auth?.secretName === spec.auth?.secretName));
}

/** `user`: the user that made the request. */
type Answer = Authentication & { user: string | undefined };

/** Problems if the members in these pods reject the update's user. `mayReset`: whether root's certificate is enough. */
export async function denialProblems(cluster: Cluster, pods: LivePod[], mayReset = false): Promise<CodedProblem[]> {
  if (!pods.some((pod) => pod.ready)) return [];
  const found = await cluster
    .askAny(pods, (address) => signIn(cluster, address, mayReset))
    .catch(tolerate("no-answer"));
  const problem = found?.on ? (cluster.spec.hosts ? rootProblem : userProblem)(cluster.spec, found) : undefined;
  return problem ? [problem] : [];
}

/** If the certificate does not help either, the answer is about the password. */
async function signIn({ ports }: Cluster, address: MemberAddress, mayReset: boolean): Promise<Answer> {
  const ask = (each: MemberAddress): Promise<Authentication> => ports.etcd.authentication(each, CALL_DEADLINE_MS);
  if (!address.user?.orCertificate) return { ...(await ask(address)), user: address.user?.name };
  const { orCertificate: _, ...user } = address.user;
  const first = await ask({ ...address, user });
  const second = first.denied !== undefined && mayReset ? await ask(address) : first;
  return { ...(second.denied === undefined ? second : first), user: user.name };
}

/** On hosts, the update signs in as root, or presents a certificate that names a user with the root role. */
function rootProblem(spec: EtcdSpec, { denied, user }: Answer): CodedProblem | undefined {
  if (denied === undefined && (user !== undefined || showsCertificates(spec))) return undefined;
  const [rule, fix] =
    user === undefined
      ? [
          `is required, because etcd's authentication is on (${denied ?? "after this update, no certificate names a user"})`,
          "Pass the password of etcd's root user, as a Pulumi secret",
        ]
      : [`etcd refuses it: ${denied}`, "Pass the current password of etcd's root user"];
  return codedProblem("ETCD_AUTH_FAILED", "rootPassword", undefined, rule, fix);
}

function userProblem(spec: EtcdSpec, answer: Answer): CodedProblem | undefined {
  const { denied } = answer;
  const { auth, namespace } = spec;
  if (auth) return denied === undefined ? undefined : wrongUser(spec, answer);
  const isNameless = spec.tls?.qualifiedNamesOnly && !certificateOf(spec.tls, "client")?.commonName;
  if (denied === undefined && showsCertificates(spec) && !isNameless) return undefined;
  const why =
    denied ??
    (isNameless
      ? "the client certificate names no user, because its full name is too long for a common name"
      : "the client certificate names a user, but connections without TLS have no certificate");
  return {
    code: "ETCD_AUTH_FAILED",
    path: AUTH_PATH,
    rule: `is required, because etcd's authentication is on (${why})`,
    fix: `Name a Secret in namespace ${namespace} with a user that has the root role: ${makeSecret(namespace)}. To turn authentication off, also set ${keyName("auth.enabled")} to false, and remove both keys after that update`,
  };
}

function wrongUser(spec: EtcdSpec, { denied, lacksRole, user = ROOT }: Answer): CodedProblem {
  const [{ namespace }, { secretName }] = [spec, spec.auth!];
  const patch = `\`kubectl -n ${namespace} patch secret ${secretName} -p '{"stringData": {"formerPassword": "OLD"}}'\``;
  const change =
    user === ROOT && maintainsUsers(spec)
      ? `add the one that etcd still has as formerPassword, and update again: ${patch}`
      : `set it in etcd: \`etcdctl user passwd ${quote(user)}\`. Until then, updates can use the old one from the key formerPassword`;
  return {
    code: "ETCD_AUTH_FAILED",
    path: AUTH_PATH,
    value: secretName,
    rule: `etcd refuses the user in Secret ${namespace}/${secretName}: ${denied}`,
    fix: lacksRole
      ? `Grant it the root role (\`etcdctl user grant-role ${quote(user)} root\`), or name another user`
      : `Correct username and password in the Secret. If the password is new, ${change}`,
  };
}
