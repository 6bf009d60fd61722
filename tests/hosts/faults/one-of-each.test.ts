import { setTimeout as sleep } from "node:timers/promises";
import type { Goal } from "./harness/hosts";
import { describeHostFaults } from "./harness/suite";

/** Separate file systems, as many operators have them. The one for the config directory is small. */
const DISKS = `tmpfs /var/lib/etcd tmpfs size=400M,mode=0700 0 0
tmpfs /etc/etcd tmpfs size=1M,mode=0755 0 0
`;

const fill = (folder: string) => `dd if=/dev/zero of=${folder}/filler bs=4k 2>/dev/null || true`;

/** What hardening guides set, as far as updates still work: they need `AllowTcpForwarding local`. */
const HARDENED = `AllowAgentForwarding no
AllowStreamLocalForwarding no
AllowTcpForwarding local
AllowUsers debian
Ciphers chacha20-poly1305@openssh.com,aes256-gcm@openssh.com
ClientAliveCountMax 2
ClientAliveInterval 15
Compression no
KbdInteractiveAuthentication no
KexAlgorithms curve25519-sha256,curve25519-sha256@libssh.org
LoginGraceTime 20
MACs hmac-sha2-256-etm@openssh.com,hmac-sha2-512-etm@openssh.com
MaxAuthTries 2
MaxSessions 4
MaxStartups 4:50:10
PasswordAuthentication no
PermitRootLogin no
PermitTTY no
PermitTunnel no
X11Forwarding no
`;

const PLAIN: Goal = { restart: "data" };
const TLS: Goal = { ...PLAIN, ca: "first" };

describeHostFaults(
  [
    {
      during: "a restart of all members",
      fault: "the disk with a member's data is full until the update has ended",
      from: {},
      to: PLAIN,
      happens: async (run) => {
        const host = run.host("etcd-1");
        host.inside(fill("/var/lib/etcd"));
        await host.crashed("etcd.service");
        const update = run.start({ stepTimeout: "30s" });
        await update.end();
        if (!update.succeeded) expect(await update.fail()).toMatch(/etcd-1.* no space left on device/);
        host.inside("rm /var/lib/etcd/filler");
      },
      // The member may begin to serve again and again, and ends with its next write.
      restarts: [3, 20],
      takesTwoDown: "the member ends at any time",
    },
    {
      during: "adding TLS",
      fault:
        "a host's config disk is full until the update has failed; in the next one, an SSH server stops for 20 seconds",
      from: PLAIN,
      to: TLS,
      happens: async (run) => {
        const full = run.host("etcd-1");
        full.inside(fill("/etc/etcd"));
        const failing = run.start({ stepTimeout: "30s" });
        expect(await failing.fail()).toMatch(/etcd-1: .*No space left on device/);
        expect(failing.done).toEqual([]);
        full.inside("rm /etc/etcd/filler");

        const update = run.start();
        const host = run.host(await update.restarts(1));
        // Connections outlive the service.
        host.inside("systemctl stop ssh.service; pkill -x sshd || true");
        await sleep(20_000);
        host.inside("systemctl start ssh.service");
        await update.end();
      },
      restarts: [6, 6],
    },
    {
      during: "removing TLS",
      fault: "the update is killed after the first member listens without TLS for peers; the config is reverted",
      from: TLS,
      to: PLAIN,
      happens: async (run) => {
        const update = run.start();
        await update.reaches(/^pass 1\/2: restart /);
        await run.killAndForget(update);
        run.ask(TLS);
      },
      restarts: [2, 4],
    },
  ],
  ({ hosts }) => {
    hosts[1]!.write("/etc/fstab", DISKS);
    // sshd uses the first value that it reads for a setting.
    for (const host of hosts) host.write("/etc/ssh/sshd_config.d/00-hardened.conf", HARDENED);
  },
);
