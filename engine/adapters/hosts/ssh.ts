import { readFileSync } from "node:fs";
import { connect as dial, type Socket } from "node:net";
import type { Duplex, Readable } from "node:stream";
import { Client, type ClientChannel, type ConnectConfig, type ServerHostKeyAlgorithm } from "ssh2";
import type { HostAccess } from "../../../config";
import { expandHome } from "../home";
import type { Memory } from "../memory";
import { RoundTrip } from "../round-trip";
import { within } from "../within";
import { describeFailure } from "./failure";
import { HostError } from "./host-error";
import { expectedKey } from "./host-key";
import { type Session, Sessions, SHELL } from "./sessions";

const CONNECT_TIMEOUT_MS = 10_000;

/** After three intervals without an answer the connection counts as broken. */
const KEEPALIVE_MS = 5000;

/** Marks the start of a script's output. The login may print something first, such as a greeting from `.bashrc`. */
const BEGIN = "pulumi-etcd-begin";

/** The reason code that an SSH server returns if its settings prohibit a connection (RFC 4254, 5.1). */
const PROHIBITED = 1;

/**
 * The reason code that an SSH server returns if there are too many sessions. The server counts a session slightly
 * longer than the client does, so a command that has not started is retried.
 */
const TOO_MANY = 2;
const SESSION_TRIES = 20;
const SESSION_PAUSE_MS = 250;

/** Stopping a member may take a minute. */
const SCRIPT_TIMEOUT_MS = 120_000;

/**
 * One SSH connection to one host. It is opened by the first call, and reopened by the next call if it broke. Its
 * keepalives keep the process running until it is closed.
 */
export class Ssh {
  #client: Promise<Client> | undefined;
  /** A socket, or a channel of the jump host's connection. */
  #link: Duplex | undefined;
  #isClosed = false;
  readonly roundTrip = new RoundTrip();
  readonly #sessions = new WeakMap<Client, Sessions>();
  readonly #closed = new WeakSet<Client>();
  readonly #jump: Ssh | undefined;

  /** Pass `memory` only if the caller's scripts change nothing. */
  constructor(
    readonly access: HostAccess,
    readonly memory?: Memory,
  ) {
    const { name, jumpHost } = access;
    this.#jump = jumpHost && new Ssh({ ...jumpHost, name });
  }

  /**
   * Runs a shell script as root and returns its output. The script is sent to standard input, not as an argument: it
   * may contain private keys, and process lists show arguments.
   *
   * @throws HostError
   */
  async run(script: string, timeoutMs = SCRIPT_TIMEOUT_MS): Promise<string> {
    const run = () => this.#exec(SHELL, `echo ${BEGIN}\n${script}`, timeoutMs);
    const output = await (this.memory?.recall([this.access.name, script], run) ?? run());
    return output.slice(output.indexOf(BEGIN) + BEGIN.length + 1);
  }

  /** Runs a command as root with a stream as its input. The command must not contain secrets. */
  async feed(command: string, input: Readable, timeoutMs = SCRIPT_TIMEOUT_MS): Promise<string> {
    return this.#exec(command, input, timeoutMs);
  }

  /** Opens a connection from the host to an address. `target`: its name in errors. */
  async forward(address: string, port: number, target = `${address}:${port}`): Promise<Duplex> {
    const client = await this.#connected();
    const asked = performance.now();
    return this.#request(`${target}: the SSH connection broke`, (resolve, reject) => {
      client.forwardOut("127.0.0.1", 0, address, port, (error, channel) => {
        this.roundTrip.note(performance.now() - asked);
        if (error) reject(this.#forwardError(error, target));
        else resolve(channel);
      });
    });
  }

  /** Closes the connection for good: work in the background would otherwise open a new one that nobody closes. */
  async close(): Promise<void> {
    this.#isClosed = true;
    const client = await this.#client?.catch(() => undefined);
    client?.end();
    await this.#jump?.close();
  }

  async #exec(command: string, input: string | Readable, timeoutMs: number): Promise<string> {
    const client = await this.#connected();
    const start = (each: string, isSpare: boolean): Promise<Session> =>
      this.#start(client, this.access.user === "root" ? each : `sudo -n ${each}`, isSpare ? 1 : SESSION_TRIES);
    const sessions = this.#sessions.get(client) ?? new Sessions(start);
    this.#sessions.set(client, sessions);
    return sessions.run(command, input, timeoutMs);
  }

  #start(client: Client, command: string, tries: number): Promise<Session> {
    return this.#request("the SSH connection broke before a command ran", (resolve, reject) => {
      const again = () => this.#start(client, command, tries - 1).then(resolve, reject);
      client.exec(command, (error, channel) => {
        if (error && isBusy(error) && tries > 1) setTimeout(again, SESSION_PAUSE_MS);
        else if (error) reject(this.#execError(client, error));
        // Listen immediately: the exit code of a short command may arrive together with its channel.
        else resolve(this.#sessionOn(channel));
      });
    });
  }

  /** ssh2 throws instead of calling back if the connection has just closed. `broken`: the error message for that case. */
  #request<T>(
    broken: string,
    send: (resolve: (value: T) => void, reject: (error: unknown) => void) => void,
  ): Promise<T> {
    return new Promise((resolve, reject) => {
      try {
        send(resolve, reject);
      } catch {
        reject(this.#error("Unreachable", broken));
      }
    });
  }

  #sessionOn(channel: ClientChannel): Session {
    let [stdout, stderr] = ["", ""];
    let code: number | null | undefined;
    let isOpen = true;
    channel.setEncoding("utf8").on("data", (chunk: string) => {
      stdout += chunk;
    });
    channel.stderr.setEncoding("utf8").on("data", (chunk: string) => {
      stderr += chunk;
    });
    channel.on("exit", (exitCode: number | null) => {
      [code, isOpen] = [exitCode, false];
    });
    // A command that ends without reading all of its input causes an error here.
    channel.on("error", () => {});
    const closed = new Promise((resolve) => channel.on("close", resolve)).then(() => {
      isOpen = false;
    });
    const finish = async (input: string | Readable, timeoutMs: number): Promise<string> => {
      if (typeof input === "string") channel.end(input);
      else input.pipe(channel);
      await within(timeoutMs, closed, () => {
        channel.destroy();
        return this.#error("Command", `a command did not end within ${timeoutMs / 1000} s`);
      });
      if (code === 0) return stdout;
      if (code === undefined) throw this.#error("Unreachable", "the SSH connection broke while a command ran");
      throw this.#error("Command", describeFailure(stderr, code, this.access.user));
    };
    return {
      finish,
      get isOpen() {
        return isOpen;
      },
    };
  }

  #connected(): Promise<Client> {
    if (this.#isClosed) return Promise.reject(this.#error("Unreachable", "the SSH connection was closed"));
    this.#client ??= this.#dial().catch((error: Error) => {
      this.#client = undefined;
      throw error;
    });
    return this.#client;
  }

  async #dial(): Promise<Client> {
    const { host, port, user } = this.access;
    const { rejection, algorithms } = this.#expected();
    let refused: string | undefined;
    const config: ConnectConfig = {
      username: user,
      readyTimeout: CONNECT_TIMEOUT_MS,
      keepaliveInterval: KEEPALIVE_MS,
      ...this.#identity(),
      ...(algorithms && { algorithms: { serverHostKey: algorithms as ServerHostKeyAlgorithm[] } }),
      hostVerifier: (key: Buffer) => {
        refused = rejection(key);
        return refused === undefined;
      },
    };
    const link = await (this.#jump ? this.#reachThrough(this.#jump) : this.#reach(host, port));
    const client = new Client();
    return new Promise((resolve, reject) => {
      client.on("ready", () => {
        this.#link = link;
        resolve(client);
      });
      client.on("error", (error) => reject(this.#connectError(error, refused)));
      // A jump host's channel would stay half open, without keepalives, and its calls would wait forever.
      client.on("end", () => link.destroy());
      client.on("close", () => {
        this.#closed.add(client);
        if (this.#link === link) this.#client = undefined;
        reject(this.#error("Unreachable", `${host}:${port}: SSH: the connection was closed`));
      });
      try {
        client.connect({ ...config, sock: link });
        // Each command takes several small packets, which Nagle's algorithm would delay.
        client.setNoDelay(true);
      } catch (error) {
        // ssh2 throws here if it cannot parse the private key.
        link.destroy();
        reject(this.#connectError(error as Error, refused));
      }
    });
  }

  #reach(host: string, port: number): Promise<Socket> {
    return new Promise((resolve, reject) => {
      const socket = dial({ host, port });
      const fail = (why: string) => {
        socket.destroy();
        reject(this.#error("Unreachable", `${host}:${port}: SSH: ${why}`));
      };
      socket.setTimeout(CONNECT_TIMEOUT_MS, () => fail(`no connection within ${CONNECT_TIMEOUT_MS / 1000} s`));
      socket.once("error", ({ code, message }: NodeJS.ErrnoException) =>
        fail(
          code === "ENOTFOUND"
            ? `${code}. If it is an alias of ~/.ssh/config, which is not read, set ssh.host`
            : (code ?? message),
        ),
      );
      socket.once("connect", () => {
        socket.setTimeout(0);
        socket.removeAllListeners("error");
        socket.on("error", () => {});
        resolve(socket);
      });
    });
  }

  async #reachThrough(jump: Ssh): Promise<Duplex> {
    const { host, port } = this.access;
    const target = `${host}:${port} from the jump host ${jump.access.host}`;
    await jump.#connected();
    const opening = jump.forward(host, port, target);
    const late = () => {
      opening.then((channel) => channel.destroy()).catch(() => {});
      return this.#error("Unreachable", `${target}: SSH: no connection within ${CONNECT_TIMEOUT_MS / 1000} s`);
    };
    return within(CONNECT_TIMEOUT_MS, opening, late);
  }

  #expected() {
    try {
      return expectedKey(this.access);
    } catch (error) {
      throw this.#error("HostKey", (error as Error).message);
    }
  }

  /** The key to log in with. It is read for each connection and not kept. */
  #identity(): Pick<ConnectConfig, "privateKey" | "agent"> {
    const { privateKeyFile } = this.access;
    if (privateKeyFile === undefined) {
      const agent = process.env.SSH_AUTH_SOCK;
      if (agent) return { agent };
      throw this.#error(
        "Authentication",
        "no key to log in with: set ssh.privateKeyFile, or start an agent (SSH_AUTH_SOCK)",
      );
    }
    try {
      return { privateKey: readFileSync(expandHome(privateKeyFile)) };
    } catch (error) {
      const { code = "unreadable" } = error as NodeJS.ErrnoException;
      throw this.#error("Authentication", `ssh.privateKeyFile ${privateKeyFile} cannot be read: ${code}`);
    }
  }

  #connectError(error: Error & { level?: string }, refused: string | undefined): HostError {
    const { host, port, user } = this.access;
    if (refused !== undefined) {
      return this.#error("HostKey", `${host}:${port} is not the expected host: ${refused}. Nothing was sent to it`);
    }
    if (/host key/i.test(error.message)) {
      return this.#error("HostKey", `${host}:${port} has no key of a known type (${error.message})`);
    }
    if (/Cannot parse privateKey/.test(error.message)) {
      const why = "must be an OpenSSH private key without a passphrase; add a key with a passphrase to an SSH agent";
      return this.#error("Authentication", `ssh.privateKeyFile ${this.access.privateKeyFile} ${why}`);
    }
    if (/too many authentication failures/i.test(error.message)) {
      const fix = "Set ssh.privateKeyFile, or remove keys from the agent";
      return this.#error(
        "Authentication",
        `the SSH server at ${host}:${port} disconnected before the agent offered a key that it accepts. ${fix}`,
      );
    }
    if (error.level === "client-authentication") {
      const fix = "Check ssh.user and ssh.privateKeyFile: ~/.ssh/config is not read";
      return this.#error("Authentication", `the SSH server refuses ${user}@${host}:${port}: ${error.message}. ${fix}`);
    }
    return this.#error("Unreachable", `${host}:${port}: SSH: ${error.message}`);
  }

  #execError(client: Client, { message }: Error): HostError {
    // ssh2 has the same error for a request that the server refused, and for one that it never answered.
    if (this.#closed.has(client)) return this.#error("Unreachable", "the SSH connection broke before a command ran");
    return this.#error("Command", `cannot run a command: ${message}`);
  }

  #forwardError(error: Error & { reason?: unknown }, target: string): HostError {
    const { host, port, user } = this.access;
    if (error.reason !== PROHIBITED) return this.#error("Unreachable", `${target}: ${error.message}`);
    const fix = `Set "AllowTcpForwarding local" for the user ${user} in its sshd_config`;
    return this.#error("Forwarding", `the SSH server ${host}:${port} does not forward connections. ${fix}`);
  }

  #error(reason: HostError["reason"], detail: string): HostError {
    return new HostError(reason, this.access.name, detail);
  }
}

function isBusy(error: Error): boolean {
  return (error as Error & { reason?: number }).reason === TOO_MANY;
}
