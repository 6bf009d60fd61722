import type { FaultRun } from "./harness/fault";
import type { FaultyHosts, Goal } from "./harness/hosts";
import { describeHostFaults } from "./harness/suite";

const GROUP = "SSH servers";

const FIRST: Goal = { ca: "first" };
const ROTATED: Goal = { ca: "first", leaf: "rotated" };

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

/** sshd uses the first value that it reads for a setting. */
function harden({ hosts }: FaultyHosts): void {
  for (const host of hosts) host.write("/etc/ssh/sshd_config.d/00-hardened.conf", HARDENED);
}

async function asPlanned(run: FaultRun): Promise<void> {
  const update = run.start();
  await update.succeed();
  expect(update.done).toEqual(update.planned);
}

describeHostFaults(
  [
    {
      group: GROUP,
      during: "new certificates",
      fault: "the SSH servers are hardened: few sessions at once, few algorithms, no terminals",
      from: FIRST,
      to: ROTATED,
      happens: asPlanned,
      restarts: [0, 0],
    },
    {
      group: GROUP,
      during: "changing the CA",
      fault: "the SSH servers are hardened in the same way",
      from: ROTATED,
      to: { ca: "second" },
      happens: asPlanned,
      restarts: [6, 6],
    },
    {
      group: GROUP,
      during: "a restart of all members",
      fault: "the SSH server of the second member's host ends while that member restarts, until the update has failed",
      from: { ca: "second" },
      to: { ca: "second", restart: "no-ssh" },
      happens: async (run) => {
        const update = run.start({ stepTimeout: "30s" });
        const name = await update.restarts(2);
        const host = run.host(name);
        host.inside("systemctl stop ssh.service; pkill -x sshd || true");
        expect(await update.fail()).toMatch(new RegExp(`${name}: \\S+:22: SSH: ECONNREFUSED`));
        host.inside("systemctl start ssh.service");
      },
      restarts: [3, 3],
    },
  ],
  harden,
);
