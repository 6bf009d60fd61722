import { describeHostFaults } from "./harness/suite";

const GROUP = "Hosts that are off, and their services";

describeHostFaults([
  {
    group: GROUP,
    during: "a restart of all members",
    fault: "the host of the second member loses power while that member restarts, until the update has failed",
    from: {},
    to: { restart: "power" },
    happens: async (run) => {
      const update = run.start({ stepTimeout: "30s" });
      const name = await update.restarts(2);
      const host = run.host(name);
      await host.stop();
      expect(await update.fail()).toContain(`${name}: `);
      await host.start();
    },
    // The member may have served already.
    restarts: [3, 4],
  },
  {
    group: GROUP,
    during: "a restart of all members",
    fault: "systemd and its log service restart on every host while the first member restarts",
    from: { restart: "power" },
    to: { restart: "daemons" },
    happens: async (run) => {
      const update = run.start();
      await update.restarts(1);
      for (const host of run.cluster.hosts)
        host.inside("systemctl restart systemd-journald.service; systemctl daemon-reexec");
      await update.succeed();
    },
    restarts: [3, 3],
  },
]);
