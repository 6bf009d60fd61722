import { createPrivateKey, X509Certificate } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { isIPv6 } from "node:net";
import { ConstantBackoff, handleWhen, noop, retry, wrap } from "cockatiel";
import { Etcd3, type IOptions, isRecoverableError } from "etcd3";
import type { EtcdUser, PodAddresses, Scheme, WriterConfig } from "./config";

const TOKEN_DEADLINE_MS = 1000;

/** The Node client of examples/clients, whose code is compiled by Node itself. */
const { failover } = require("../../../examples/application/node/failover.mts");

const usual = retry(handleWhen(isRecoverableError), { maxAttempts: 3 });
const leaderless = retry(
  handleWhen(({ message }) => message.includes("no leader")),
  { maxAttempts: 8, backoff: new ConstantBackoff(250) },
);

/** One etcd client and its calls in flight. */
export class Link {
  readonly #client: Etcd3;
  readonly #calls = new Set<Promise<unknown>>();

  /** @throws if the credential files do not exist yet. */
  constructor(
    config: Pick<WriterConfig, "members" | "endpoints" | "credentials" | "user">,
    readonly scheme: Scheme,
    grpcOptions: IOptions["grpcOptions"] = failover(),
  ) {
    this.#client = new Etcd3({
      hosts: (config.endpoints ?? config.members).map(({ address }) => `${scheme}://${address}`),
      ...(scheme === "https" && { credentials: readCredentials(config.credentials) }),
      ...(config.user && { auth: userOf(config.user) }),
      grpcOptions,
      faultHandling: { global: wrap(usual, leaderless), host: () => noop },
    });
  }

  put(key: string, value: string, deadlineMs: number): Promise<unknown> {
    const deadline = Date.now() + deadlineMs;
    const call = this.#client.put(key).value(value).options({ deadline }).exec();
    const settled: Promise<unknown> = call.catch(() => undefined).finally(() => this.#calls.delete(settled));
    this.#calls.add(settled);
    return call;
  }

  async status(deadlineMs: number): Promise<void> {
    await this.#client.maintenance.status({ deadline: Date.now() + deadlineMs });
  }

  /** Waits for the calls in flight, and closes the client. */
  async close(): Promise<void> {
    await Promise.all(this.#calls);
    this.#client.close();
  }
}

/** Whether the present pod of a member accepts a new connection over this scheme. */
export async function accepts(
  config: WriterConfig,
  member: WriterConfig["members"][number],
  scheme: Scheme,
): Promise<boolean> {
  let link: Link | undefined;
  try {
    const { hostname, port } = new URL(`${scheme}://${member.address}`);
    const host = (JSON.parse(readFileSync(config.pods, "utf8")) as PodAddresses)[member.name]?.ip ?? hostname;
    const address = `${isIPv6(host) ? `[${host}]` : host}:${port}`;
    // etcd3 requests its token without the server name, so it cannot sign in at an address. A refusal is an answer, too.
    const options = { "grpc.ssl_target_name_override": hostname, "grpc.use_local_subchannel_pool": 1 };
    link = new Link({ ...config, user: undefined, endpoints: [{ ...member, address }] }, scheme, options);
    await link.status(1000);
    return true;
  } catch (error) {
    return config.user !== undefined && /etcdserver: (user name|permission denied)/.test(String(error));
  } finally {
    await link?.close();
  }
}

/** A value that changes whenever a file is replaced. */
export function stamp({ ca, certificate, key }: WriterConfig["credentials"]): string {
  return [ca, certificate, key].map((path) => statSync(path, { throwIfNoEntry: false })?.mtimeMs).join();
}

/** Without `callOptions`, the request for a token has no deadline. */
function userOf({ name, password }: EtcdUser): IOptions["auth"] {
  return { username: name, password, callOptions: () => ({ deadline: Date.now() + TOKEN_DEADLINE_MS }) };
}

/** Throws if only one file of certificate and key has been replaced so far: OpenSSL would present no certificate. */
export function readCredentials({ ca, certificate, key }: WriterConfig["credentials"]) {
  const [rootCertificate, certChain, privateKey] = [ca, certificate, key].map((path) => readFileSync(path)) as Material;
  if (!new X509Certificate(certChain).checkPrivateKey(createPrivateKey(privateKey)))
    throw new Error("certificate and key do not match");
  return { rootCertificate, certChain, privateKey };
}

type Material = [Buffer, Buffer, Buffer];
