import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { Readable } from "node:stream";
import type { HostAccess } from "../../../config/types";
import { HostError } from "../../../engine/adapters/hosts/host-error";
import { Ssh } from "../../../engine/adapters/hosts/ssh";
import { eventually } from "../../integration/adapters/etcd/etcd-process";
import { describeWithHosts, findSshProgram, keyPair, TestHost } from "./test-host";

jest.setTimeout(30_000);

describeWithHosts("SSH to a real sshd", () => {
  const host = new TestHost("etcd-0", "127.0.0.1");
  const opened: Ssh[] = [];

  beforeAll(() => host.start());
  afterEach(() => Promise.all(opened.splice(0).map((ssh) => ssh.close())));
  afterAll(() => host.remove());

  function ssh(change: Partial<HostAccess> = {}, without: (keyof HostAccess)[] = []): Ssh {
    const access = { ...host.access, ...change };
    for (const key of without) delete access[key];
    const made = new Ssh(access);
    opened.push(made);
    return made;
  }

  async function failure(attempt: Promise<unknown>): Promise<HostError> {
    const error = await attempt.then(
      () => undefined,
      (thrown: unknown) => thrown,
    );
    expect(error).toBeInstanceOf(HostError);
    return error as HostError;
  }

  async function strangersKey(): Promise<string> {
    const other = new TestHost("other", "127.0.0.1");
    await other.remove();
    return other.hostKeys.ed25519.public;
  }

  function fingerprintOf(publicKey: string): string {
    const key = Buffer.from(publicKey.split(" ")[1] ?? "", "base64");
    return `SHA256:${createHash("sha256").update(key).digest("base64").replace(/=+$/, "")}`;
  }

  test("a script runs as root, and does not appear in process lists", async () => {
    const said = await ssh().run("secret=hidden\nid -u\ntr '\\0' ' ' </proc/$$/cmdline\n");
    expect(said).toBe("0\n/bin/sh -s ");
  });

  test("more scripts at once than the server allows wait for their turn", async () => {
    const one = ssh();
    const scripts = Array.from({ length: 30 }, (_, number) => one.run(`sleep 0.05\necho ${number}\n`));
    expect(await Promise.all(scripts)).toEqual(scripts.map((_, number) => `${number}\n`));
  });

  test("a script's output does not contain the greeting of the login", async () => {
    expect(await ssh().feed("echo said", Readable.from([]))).toBe("Welcome\nsaid\n");
    expect(await ssh().run("echo said\n")).toBe("said\n");
  });

  test("a character that is split between two packets arrives whole", async () => {
    expect(await ssh().run("printf '\\303'\nsleep 0.2\nprintf '\\244'\n")).toBe("ä");
  });

  test("large input arrives complete", async () => {
    const text = "0123456789abcdef\n".repeat(60_000);
    const said = await ssh().run(`cat <<'END' | sha256sum\n${text}END\n`);
    expect(said).toContain(createHash("sha256").update(text).digest("hex"));
    expect(await ssh().feed("sha256sum", Readable.from([Buffer.from(text)]))).toContain(said);
  });

  test("the error of a failed script has its last output, and nothing of the script", async () => {
    const error = await failure(ssh().run("key='-----BEGIN PRIVATE KEY-----'\necho wrong >&2\nexit 3\n"));
    expect(error.reason).toBe("Command");
    expect(error.message).toBe("etcd-0: wrong");
  });

  test("a command that does not end fails at the time limit", async () => {
    const error = await failure(ssh().run("sleep 20\n", 300));
    expect(error.message).toBe("etcd-0: a command did not end within 0.3 s");
  });

  describe("the host's key", () => {
    test("is accepted if the config has the key or its fingerprint", async () => {
      await ssh().run("true\n");
      await ssh({ hostKey: fingerprintOf(host.hostKeys.ed25519.public) }).run("true\n");
    });

    test("is requested by its type if the host has several keys", async () => {
      await ssh({ hostKey: host.hostKeys.rsa.public }).run("true\n");
    });

    test("of another host is refused, and the error names its fingerprint", async () => {
      const stranger = await strangersKey();
      const shown = fingerprintOf(host.hostKeys.ed25519.public);
      for (const hostKey of [stranger, fingerprintOf(stranger)]) {
        const error = await failure(ssh({ hostKey }).run("touch /run/reached\n"));
        expect(error.reason).toBe("HostKey");
        expect(error.message).toContain(`its key is ssh-ed25519 ${shown}`);
      }
      expect(await ssh().run("ls /run/reached 2>/dev/null || echo no\n")).toBe("no\n");
    });

    test("is looked up in known_hosts, with an error if it differs or is missing", async () => {
      const knownHosts = join(host.folder, "known_hosts");
      const known = (line: string) => {
        writeFileSync(knownHosts, `# comment\n${line}\n`);
        return ssh({ knownHosts }, ["hostKey"]);
      };
      const name = `[127.0.0.1]:${host.port}`;
      await known(`${name} ${host.hostKeys.ed25519.public}`).run("true\n");
      const wrong = await failure(known(`${name} ${await strangersKey()}`).run("true\n"));
      expect(wrong.reason).toBe("HostKey");
      const absent = await failure(known(`127.0.0.1 ${host.hostKeys.ed25519.public}`).run("true\n"));
      expect(absent.message).toContain(`has no line for ${name}`);
      const missing = await failure(ssh({ knownHosts: "/nonexistent" }, ["hostKey"]).run("true\n"));
      expect(missing.message).toContain("/nonexistent does not exist");
    });
  });

  test("the error after a refused login names the user", async () => {
    const other = new TestHost("other", "127.0.0.1");
    const error = await failure(ssh({ privateKeyFile: other.clientKeyFile }).run("true\n"));
    await other.remove();
    expect(error.reason).toBe("Authentication");
    expect(error.message).toContain(`the SSH server refuses root@127.0.0.1:${host.port}`);
  });

  test("the error about an unusable key file names the file and does not quote it", async () => {
    const missing = await failure(ssh({ privateKeyFile: "/nonexistent" }).run("true\n"));
    expect(missing.message).toBe("etcd-0: ssh.privateKeyFile /nonexistent cannot be read: ENOENT");
    const file = join(host.folder, "broken");
    writeFileSync(file, "a secret of another kind");
    const broken = await failure(ssh({ privateKeyFile: file }).run("true\n"));
    expect(broken.reason).toBe("Authentication");
    expect(broken.message).not.toContain("another kind");
  });

  test("the error without key file and agent names the settings", async () => {
    const socket = process.env.SSH_AUTH_SOCK;
    delete process.env.SSH_AUTH_SOCK;
    try {
      const error = await failure(ssh({}, ["privateKeyFile"]).run("true\n"));
      expect(error.message).toContain("set ssh.privateKeyFile, or start an agent (SSH_AUTH_SOCK)");
    } finally {
      if (socket !== undefined) process.env.SSH_AUTH_SOCK = socket;
    }
  });

  test("an agent with seven keys is a refused login, and the advised key file works", async () => {
    const socket = join(host.folder, "agent");
    const [, pid] = /SSH_AGENT_PID=(\d+)/.exec(
      String(execFileSync(findSshProgram("ssh-agent"), ["-s", "-a", socket])),
    )!;
    const previous = process.env.SSH_AUTH_SOCK;
    process.env.SSH_AUTH_SOCK = socket;
    try {
      const add = (file: string, input?: string) =>
        execFileSync(findSshProgram("ssh-add"), ["-q", file], { input, env: { SSH_AUTH_SOCK: socket } });
      for (let count = 0; count < 6; count++) add("-", keyPair("ed25519").private);
      add(host.clientKeyFile);
      const error = await failure(ssh({}, ["privateKeyFile"]).run("true\n"));
      expect(error).toMatchObject({
        reason: "Authentication",
        message: expect.stringContaining("Set ssh.privateKeyFile"),
      });
      expect(await ssh().run("echo in\n")).toBe("in\n");
    } finally {
      process.kill(Number(pid));
      if (previous === undefined) delete process.env.SSH_AUTH_SOCK;
      else process.env.SSH_AUTH_SOCK = previous;
    }
  });

  test("the error about an unreachable host names its address", async () => {
    const error = await failure(ssh({ port: 1 }).run("true\n"));
    expect(error.reason).toBe("Unreachable");
    expect(error.message).toBe("etcd-0: 127.0.0.1:1: SSH: ECONNREFUSED");
  });

  test("forwards to ports that the host can reach, and fails if nothing listens", async () => {
    const server = createServer((_, response) => response.end("hello"));
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const { port } = server.address() as AddressInfo;
    const connection = ssh();
    const channel = await connection.forward("127.0.0.1", port);
    channel.end("GET / HTTP/1.0\r\n\r\n");
    let said = "";
    for await (const chunk of channel) said += chunk;
    server.close();
    expect(said).toContain("hello");
    const error = await failure(connection.forward("127.0.0.1", 1));
    expect(error.message).toContain("127.0.0.1:1: (SSH) Channel open failure: Connection refused");
  });

  test("after a broken connection the call fails, and the next call opens a new connection", async () => {
    const connection = ssh();
    const broken = failure(connection.run("sleep 10\n"));
    const pid = await eventually(async () => (await ssh().run("pgrep -f 'sleep 1[0]'\n")).trim());
    await ssh().run(`kill -9 $(ps -o ppid= $(ps -o ppid= ${pid}))\n`);
    expect((await broken).message).toContain("the SSH connection broke while a command ran");
    expect(await connection.run("echo again\n")).toBe("again\n");
  });
});
