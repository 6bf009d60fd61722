import { findEtcd } from "../../integration/adapters/etcd/etcd-process";
import type { Goal } from "./harness/hosts";
import { starts } from "./harness/service-events";
import { describeHostFaults } from "./harness/suite";

const GROUP = "People change files on a host";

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
      group: GROUP,
      during: "an update without changes",
      fault: "somebody has edited the service file of a host, and restarted the member",
      from: { ca: "first" },
      to: { ca: "first" },
      happens: async (run) => {
        const edit = `sed -i s/RestartSec=5/RestartSec=7/ ${UNIT}`;
        run.host("etcd-1").inside(`${edit}; systemctl daemon-reload; systemctl restart etcd.service`);
        await run.start().succeed();
      },
      restarts: [2, 2],
    },
    {
      group: GROUP,
      during: "an update without changes",
      fault: "somebody has made a host run another version of etcd, which cannot read the data of the present one",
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
      group: GROUP,
      during: "an update without changes",
      fault: "somebody has replaced the etcd that the update had copied to a host, and restarted the member",
      from: { ca: "first" },
      to: { ca: "first" },
      happens: async (run) => {
        const replace = `for file in /usr/local/lib/pulumi-etcd/etcd-*; do rm $file; cp ${BY_HAND} $file; done`;
        run.host("etcd-1").inside(`${replace}; systemctl restart --no-block etcd.service`);
        await run.host("etcd-1").crashed("etcd.service");
        await run.start().succeed();
      },
      restarts: [1, 1],
    },
    {
      group: GROUP,
      during: "a restart of all members",
      fault: "somebody edits the service file of the first member while the second one restarts",
      from: { ca: "first" },
      to: restarted("edited"),
      happens: async (run) => {
        const update = run.start();
        const first = run.host(await update.restarts(1));
        await update.restarts(2);
        first.inside(`sed -i s/RestartSec=5/RestartSec=7/ ${UNIT}; systemctl daemon-reload`);
        await update.succeed();
      },
      restarts: [4, 4],
    },
    {
      group: GROUP,
      during: "a restart of all members",
      fault: "the folder with the server's certificate is deleted on a host whose member has already restarted",
      from: restarted("edited"),
      to: restarted("deleted"),
      happens: async (run) => {
        const update = run.start({ stepTimeout: "60s" });
        const first = run.host(await update.restarts(1));
        await update.restarts(2);
        first.inside(DELETE_CERTIFICATE);
        await update.end();
      },
      restarts: [3, 3],
    },
    {
      group: GROUP,
      during: "a restart of all members",
      fault: "the folder with the server's certificate is deleted on a host whose member still waits for its turn",
      from: restarted("deleted"),
      to: restarted("waiting"),
      happens: async (run) => {
        const update = run.start({ stepTimeout: "60s" });
        const earlier = [run.host(await update.restarts(1)), run.host(await update.restarts(2))];
        run.cluster.hosts.find((host) => !earlier.includes(host))!.inside(DELETE_CERTIFICATE);
        await update.end();
      },
      restarts: [3, 3],
    },
    {
      group: GROUP,
      during: "a restart of all members",
      fault: "the folder with the server's certificate is deleted on a host just as its member stops",
      from: restarted("waiting"),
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
        expect(error).toMatch(/etcd-0 cannot start: .*tls\.crt: no such file.*The former unit has not helped/s);
        await run.start().succeed();
        expect(startsOfOthers()).toEqual(once);
      },
      // The member has its previous unit again, and systemd may start that one as soon as the files are back.
      restarts: [3, 4],
    },
    {
      group: GROUP,
      during: "a restart of all members",
      fault: "a second machine runs the same update at the same time",
      from: restarted("unable"),
      to: restarted("twice"),
      happens: async (run) => {
        const first = run.start();
        await first.restarts(1);
        const second = run.start();
        await Promise.all([first.succeed(), second.succeed()]);
        expect(second.done).toEqual([]);
      },
      restarts: [3, 3],
    },
  ],
  ({ hosts }) => hosts[1]!.install(BY_HAND, findEtcd("etcd-3.6")!),
);
