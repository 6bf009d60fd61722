import { setTimeout as sleep } from "node:timers/promises";
import { describeHostFaults } from "./harness/suite";

const GROUP = "One fault of each kind";

describeHostFaults([
  {
    group: GROUP,
    during: "adding TLS",
    fault:
      "the SSH server of the first member's host ends while that member restarts, and starts again 20 seconds later",
    from: {},
    to: { ca: "first" },
    happens: async (run) => {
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
    group: GROUP,
    during: "changing the CA",
    fault: "the update is killed while the second member restarts to trust both CAs",
    from: { ca: "first" },
    to: { ca: "second" },
    happens: async (run) => {
      const update = run.start();
      await update.restarts(2);
      await run.kill(update);
    },
    restarts: [6, 6],
  },
  {
    group: GROUP,
    during: "removing TLS",
    fault: "the host of the second member reboots while that member restarts",
    from: { ca: "second" },
    to: {},
    happens: async (run) => {
      const update = run.start();
      await run.host(await update.restarts(2)).reboot();
      await update.end();
    },
    restarts: [6, 8],
  },
]);
