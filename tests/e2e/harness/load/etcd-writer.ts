import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { EtcdUser } from "../../writer/config";
import type { Environment } from "../cluster/environment";
import { runCommand, tail } from "../program/command";

/**
 * The suite's Go client, built by `make test-e2e`. It writes, samples the leader, and inspects a cluster from outside.
 */
export const etcdWriter = process.env.PULUMI_ETCD_WRITER ?? "etcd-writer";

/** Entry of a member in etcd's member list. */
export interface MemberFacts {
  name: string;
  id: string;
  peerUrls: string[];
  clientUrls: string[];
}

/** Outcome of each kind of connection to a member: `accepted`, `refused: ...` or `unreachable: ...`. */
export interface Admission {
  member: string;
  plaintext: string;
  anonymousTls: string;
  tls: string;
}

/** Serial number of the certificate that a member presents on a port, or the error. */
export interface Served {
  member: string;
  port: string;
  serial?: string;
  error?: string;
}

export interface Inspection {
  members: MemberFacts[];
  admission: Admission[];
  served: Served[];
}

export interface InspectOptions {
  members: { name: string; address: string }[];
  credentials: { ca: string; certificate: string; key: string };
  /** Required if etcd's authentication is on. */
  user?: EtcdUser;
  /** File of `writePodAddresses`. Without it, DNS says where the members are. */
  pods?: string;
  /** Keys with this prefix are written to the file `keysFile`. */
  prefix: string;
  keysFile: string;
}

/** Creates a user with the role root and turns on etcd's authentication, over plaintext. */
export async function enableAuthentication(
  environment: Environment,
  members: { name: string; address: string }[],
  user: EtcdUser,
  folder: string,
): Promise<void> {
  const config = join(folder, "enable-auth.json");
  writeFileSync(config, JSON.stringify({ members, user, maxSeconds: 60 }), { mode: 0o600 });
  const result = await runCommand([...environment.inNetwork, etcdWriter, "enable-auth", config], {
    env: environment.variables,
    timeoutMs: 90_000,
  });
  if (result.code !== 0) throw new Error(`authentication could not be turned on: ${tail(result.stderr)}`);
}

/** Inspects a cluster from its network, without the product's code. */
export async function inspectCluster(environment: Environment, options: InspectOptions): Promise<Inspection> {
  return (await inspectWith("inspect", environment, options)) as Inspection;
}

/** Tries each kind of connection to each member. Unlike `inspectCluster`, this works if all are refused. */
export async function readAdmission(environment: Environment, options: InspectOptions): Promise<Admission[]> {
  return (await inspectWith("admission", environment, options)) as Admission[];
}

async function inspectWith(command: string, environment: Environment, options: InspectOptions): Promise<unknown> {
  const { keysFile, ...settings } = options;
  const config = `${keysFile}.json`;
  writeFileSync(config, JSON.stringify({ ...settings, log: keysFile, maxSeconds: 60 }));
  const result = await runCommand([...environment.inNetwork, etcdWriter, command, config], {
    env: environment.variables,
    timeoutMs: 90_000,
  });
  if (result.code !== 0) throw new Error(`the cluster could not be inspected: ${tail(result.stderr)}`);
  return JSON.parse(result.stdout.trim().split("\n").at(-1) ?? "");
}
