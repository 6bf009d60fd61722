import { type EtcdSpec, ownCertificates } from "../../config";
import { type Application, readApplications, readsOurFiles, readVisibleClients, whyNotRolling } from "../applications";
import { type Cluster, isOnKubernetes, type KubeCluster, ROOT, readUser } from "../cluster";
import { userNamesOf } from "./names";

/** The users and workloads that may hold a token obtained with a password. */
export interface Holders {
  users: string[];
  /** The `users` that are not in the config. etcd does not reveal whether a user has a password. */
  unlisted: string[];
  /** The workloads that an update can restart, and the users that each may sign in as. */
  workloads: { ref: string; users: string[] }[];
}

/** `existing` lists the users that etcd has and that the update keeps. */
export async function readHolders(cluster: Cluster, existing: string[], previous?: EtcdSpec): Promise<Holders> {
  const { spec } = cluster;
  const others = existing.filter(
    (name) => name !== ROOT && ![spec, previous ?? spec].some((each) => knows(each, name)),
  );
  if (!isOnKubernetes(cluster)) return { users: others, unlisted: others, workloads: [] };
  const own = spec.auth && { ...spec.auth, name: (await readUser(cluster.ports, spec.namespace, spec.auth)).name };
  const unlisted = others.filter((name) => name !== own?.name);
  const listed = (spec.auth?.users ?? []).filter(({ name, secretName }) => secretName && name !== own?.name);
  const known = own && (await isShared(cluster, own.secretName)) ? [...listed, own] : listed;
  const old = (previous?.auth?.users ?? []).filter(({ name, secretName }) => secretName && name !== own?.name);
  const usersOf = ({ secrets, leaves }: Application): string[] => {
    const read = known.filter(({ secretName = "" }) => secrets.includes(secretName)).map(({ name }) => name);
    // New pods would read credentials that the update may take away.
    if (old.some(({ secretName = "" }) => secrets.includes(secretName))) return read;
    // Unless its certificate names a user, it has a password from somewhere else.
    const isNamed = spec.tls?.client.auth === "required" && leaves.some(({ commonName }) => commonName);
    return read.length > 0 || isNamed ? read : [...listed.map(({ name }) => name), ...unlisted];
  };
  return {
    users: existing.filter((user) => unlisted.includes(user) || [...known, ...old].some(({ name }) => name === user)),
    unlisted,
    workloads: (await readRestartable(cluster)).map((each) => ({ ref: each.ref, users: usersOf(each) })),
  };
}

/** Whether the config says how a user signs in. */
function knows(spec: EtcdSpec, user: string): boolean {
  const names = userNamesOf(spec, user);
  const shown = spec.tls?.client.auth === "required" ? ownCertificates(spec.tls) : [];
  return (
    (spec.auth?.users ?? []).some(({ name }) => names.includes(name)) ||
    shown.some(({ commonName }) => userNamesOf(spec, commonName).includes(user))
  );
}

/** Whether an application reads the Secret of the update's own user. */
async function isShared(cluster: KubeCluster, secretName: string): Promise<boolean> {
  const oldMembers = `statefulset/${cluster.spec.migrate?.statefulSet}`;
  const clients = await readVisibleClients(cluster, []);
  return clients.some(({ ref, secrets }) => ref !== oldMembers && secrets.includes(secretName));
}

/** Excludes workloads whose new pods could not connect. Their program may add the cluster's files after this update. */
export async function readRestartable(cluster: KubeCluster): Promise<Application[]> {
  const canConnect = (each: Application): boolean => readsOurFiles(each) || cluster.spec.tls!.client.alsoPlaintext;
  const applications = await readApplications(cluster);
  return applications.filter((each) => canConnect(each) && each.object.spec.replicas !== 0 && !whyNotRolling(each));
}
