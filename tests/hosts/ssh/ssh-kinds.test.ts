import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { HostAccess } from "../../../config/types";
import { Ssh } from "../../../engine/adapters/hosts/ssh";
import { eventually, kill } from "../../integration/adapters/etcd/etcd-process";
import { HostsCluster } from "./cluster";
import { describeWithHosts, findSshProgram, keyPair, TestHost, testHosts } from "./test-host";

jest.setTimeout(60_000);

describeWithHosts("SSH as people set it up", () => {
  const host = new TestHost("etcd-0", "127.0.0.31");
  const jump = new TestHost("jump", "127.0.0.32");
  const closed = new TestHost("closed", "127.0.0.33");
  const opened: Ssh[] = [];

  beforeAll(async () => {
    certifyHostKey();
    closed.sshd = ["AllowTcpForwarding no", "MaxSessions 2"];
    await Promise.all([host, jump, closed].map((each) => each.start()));
  });
  afterEach(() => Promise.all(opened.splice(0).map((ssh) => ssh.close())));
  afterAll(() => Promise.all([host, jump, closed].map((each) => each.remove())));

  function run(change: Partial<HostAccess>): Promise<string> {
    const ssh = new Ssh({ ...host.access, ...change });
    opened.push(ssh);
    return ssh.run("hostname >/dev/null; echo ran\n");
  }

  test("a server that allows few sessions runs one script after the other", async () => {
    const ssh = new Ssh(closed.access);
    opened.push(ssh);
    const scripts = Array.from({ length: 12 }, (_, number) => ssh.run(`sleep 0.05\necho ${number}\n`));
    expect(await Promise.all(scripts)).toEqual(scripts.map((_, number) => `${number}\n`));
  });

  const authority = keyPair("ed25519");

  /** The host gets a certificate for its ed25519 key, and goes on to have the key itself. */
  function certifyHostKey(): void {
    const file = (name: string) => join(host.folder, "ssh", name);
    writeFileSync(file("authority"), authority.private, { mode: 0o600 });
    writeFileSync(file("host_ed25519.pub"), host.hostKeys.ed25519.public);
    const sign = ["-q", "-s", file("authority"), "-I", "etcd-0", "-h", "-n", host.address, file("host_ed25519.pub")];
    execFileSync(findSshProgram("ssh-keygen"), sign);
    host.sshd = [`HostCertificate ${file("host_ed25519-cert.pub")}`];
  }

  function knownHosts(line: string): Partial<HostAccess> {
    const file = join(host.folder, "known_hosts");
    writeFileSync(file, `${line}\n`);
    return { hostKey: undefined, knownHosts: file };
  }

  test.each(["ed25519", "ecdsa", "rsa"] as const)("a host is known by its %s key", async (type) => {
    const key = host.hostKeys[type].public;
    expect(await run({ hostKey: key })).toBe("ran\n");
    expect(await run(knownHosts(`[${host.address}]:${host.port} ${key}`))).toBe("ran\n");
  });

  test("a host that is known only by the CA of its certificate is refused, and the error says so", async () => {
    const trusted = knownHosts(`@cert-authority [127.0.0.*]:${host.port} ${authority.public}`);
    await expect(run(trusted)).rejects.toThrow(
      `has only a @cert-authority line for [${host.address}]:${host.port}, and host certificates are not supported`,
    );
  });

  describe("with an agent", () => {
    const socket = join(host.folder, "agent");
    const before = process.env.SSH_AUTH_SOCK;
    let agent: ChildProcess;

    beforeAll(async () => {
      process.env.SSH_AUTH_SOCK = socket;
      agent = spawn(findSshProgram("ssh-agent"), ["-D", "-a", socket], { stdio: "ignore" });
      await eventually(async () => expect(existsSync(socket)).toBe(true));
    });
    afterAll(async () => {
      await kill(agent);
      if (before === undefined) delete process.env.SSH_AUTH_SOCK;
      else process.env.SSH_AUTH_SOCK = before;
    });

    test("its keys are used if there is no key file", async () => {
      const login = { privateKeyFile: undefined };
      await expect(run(login)).rejects.toThrow(`refuses root@${host.address}:${host.port}`);
      execFileSync(findSshProgram("ssh-add"), ["-q", host.clientKeyFile], { env: { SSH_AUTH_SOCK: socket } });
      expect(await run(login)).toBe("ran\n");
    });
  });

  describe("through a jump host", () => {
    test("the host is reached, and both host keys are verified", async () => {
      expect(await run({ jumpHost: jump.access })).toBe("ran\n");
      const wrong = { ...jump.access, hostKey: host.hostKeys.ed25519.public };
      await expect(run({ jumpHost: wrong })).rejects.toThrow(
        `etcd-0: ${jump.address}:${jump.port} is not the expected host`,
      );
      const stranger = run({ jumpHost: jump.access, hostKey: jump.hostKeys.ed25519.public });
      await expect(stranger).rejects.toThrow(`etcd-0: ${host.address}:${host.port} is not the expected host`);
    });

    test("after the jump host has restarted, the next call connects again", async () => {
      const ssh = new Ssh({ ...host.access, jumpHost: jump.access });
      opened.push(ssh);
      await ssh.run("true\n");
      await jump.stop();
      await expect(ssh.run("true\n")).rejects.toThrow(/^etcd-0: .*(connection broke|ECONNREFUSED)/);
      await jump.start();
      expect(await ssh.run("echo again\n")).toBe("again\n");
    });

    test("the error says that the jump host cannot reach the host, or may not", async () => {
      await expect(run({ jumpHost: jump.access, port: 1 })).rejects.toThrow(
        `etcd-0: ${host.address}:1 from the jump host ${jump.address}: (SSH) Channel open failure: Connection refused`,
      );
      await expect(run({ jumpHost: closed.access })).rejects.toThrow(
        `the SSH server ${closed.address}:${closed.port} does not forward connections`,
      );
    });
  });
});

describeWithHosts("an SSH server that forwards no connections", () => {
  const cluster = new HostsCluster(testHosts("127.0.0.34"));
  const host = cluster.hosts[0]!;

  beforeAll(() => {
    host.sshd = ["AllowTcpForwarding no"];
    return cluster.start();
  });
  afterAll(() => cluster.remove());

  test("is refused by the preview, before anything is installed", async () => {
    await expect(cluster.plan(cluster.request({}))).rejects.toThrow(
      /^etcd-0: the SSH server .* does not forward connections\. Set "AllowTcpForwarding local" for the user root/,
    );
    expect(host.inside("ls /etc/etcd /etc/systemd/system 2>&1 || true")).not.toContain("etcd.service");
  });
});
