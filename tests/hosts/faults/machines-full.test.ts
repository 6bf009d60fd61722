import { findEtcd } from "../../integration/adapters/etcd/etcd-process";
import type { Goal } from "./harness/hosts";
import { starts } from "./harness/service-events";
import { describeHostFaults } from "./harness/suite";

const UNIT = "/etc/systemd/system/etcd.service";

const DROP_INS = "/run/systemd/system/etcd.service.d";

const DELETE_CERTIFICATE = "/bin/rm -r /etc/etcd/tls/server";

/** Where people install programs. */
const BY_HAND = "/usr/local/bin/etcd";

/** Comes before the real one on PATH. */
const SYSTEMCTL = "/usr/local/bin/systemctl";

/** On a busy host, systemd's next attempt to start a failed member can fall between two commands of the update. */
const SLOW_ENABLE = '#!/bin/sh\nif [ "$1" = enable ]; then sleep 8; fi\nexec /usr/bin/systemctl "$@"';

const restarted = (restart: string): Goal => ({ ca: "first", restart });

describeHostFaults(
  [
    {
      during: "an update without changes",
      fault: "somebody has made a host run another version of etcd, which cannot read the data of the current one",
      from: { ca: "first" },
      to: { ca: "first" },
      happens: async (run) => {
        const edit = `sed -i 's#^ExecStart=[^ ]*#ExecStart=${BY_HAND}#' ${UNIT}`;
        run.host("etcd-1").inside(`${edit}; systemctl daemon-reload; systemctl restart --no-block etcd.service`);
        await run.host("etcd-1").crashed("etcd.service");
        run.host("etcd-1").inside(`echo '${SLOW_ENABLE}' >${SYSTEMCTL}; chmod +x ${SYSTEMCTL}`);
        await run.start().succeed();
        run.host("etcd-1").inside(`rm ${SYSTEMCTL}`);
      },
      restarts: [1, 1],
    },
    {
      during: "a restart of all members",
      fault: "systemd restarts, a second update starts, and somebody edits the unit file of a restarted member",
      from: { ca: "first" },
      to: restarted("edited"),
      happens: async (run) => {
        const update = run.start();
        const first = run.host(await update.restarts(1));
        for (const host of run.cluster.hosts)
          host.inside("systemctl restart systemd-journald.service; systemctl daemon-reexec");
        const second = run.start();
        await update.restarts(2);
        first.inside(`sed -i s/RestartSec=5/RestartSec=7/ ${UNIT}; systemctl daemon-reload`);
        await Promise.all([update.succeed(), second.succeed()]);
        expect(second.done).toEqual([]);
      },
      // Only the edit causes another restart.
      restarts: [4, 4],
    },
    {
      during: "a restart of all members",
      fault: "the directory with the server's certificate is deleted on a host just as its member stops",
      from: restarted("edited"),
      to: restarted("unable"),
      happens: async (run) => {
        const host = run.host("etcd-0");
        const startsOfOthers = () => run.cluster.events().slice(1).map(starts);
        const once = startsOfOthers().map((count) => count + 1);
        const hook = `[Service]\nExecStopPost=-+${DELETE_CERTIFICATE}`;
        host.inside(`mkdir -p ${DROP_INS}; echo '${hook}' >${DROP_INS}/delete.conf; systemctl daemon-reload`);
        const error = await run
          .start({ stepTimeout: "60s" })
          .fail()
          .finally(() => host.inside(`rm -r ${DROP_INS}; systemctl daemon-reload`));
        expect(error).toMatch(/etcd-0 cannot start: .*tls\.crt: no such file.*The previous unit has not helped/s);
        await run.start().succeed();
        expect(startsOfOthers()).toEqual(once);
      },
      // The member has its previous unit again, and systemd may start that one as soon as the files are back.
      restarts: [3, 4],
    },
    {
      during: "a restart of all members",
      fault: "the host of the second member loses power while that member restarts, until the update has failed",
      from: restarted("unable"),
      to: restarted("power"),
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
  ],
  ({ hosts }) => hosts[1]!.install(BY_HAND, findEtcd("etcd-3.6")!),
);
