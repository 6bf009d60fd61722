import { Host } from "../../../engine/adapters/hosts/host";
import { SECTION } from "../../../engine/adapters/hosts/scripts";
import type { Ssh } from "../../../engine/adapters/hosts/ssh";
import { Cluster } from "../../../engine/cluster";
import { withAdvice } from "../../../engine/data";
import type { LivePod } from "../../../engine/ports";
import { hosts, place } from "./one-host";

const UNIT = 'Environment="PULUMI_ETCD_TEMPLATE_HASH=abc"\nExecStart=/usr/local/bin/etcd \\\n';

/** What the adapter says about a member whose service systemd is about to restart. */
async function podAfter(log: string, files = {}): Promise<LivePod | undefined> {
  const service = "ActiveState=activating\nSubState=auto-restart\nResult=exit-code\nExecMainStatus=1\n";
  const sections = Object.entries({ service, unit: UNIT, next: UNIT, log, ...files });
  const run = async () => sections.map(([name, text]) => `${SECTION}${name}\n${text}`).join("");
  return new Host({ run } as unknown as Ssh, place, 0, hosts, false).pod();
}

const ENDED = "its service etcd is activating (auto-restart): exit-code, exit status 1";

test.each([
  [
    '{"level":"info","msg":"starting"}\n{"level":"fatal","msg":"write failed","error":"no space left on device"}\n',
    ": write failed: no space left on device",
  ],
  [
    "etcd.service: Failed to locate executable /usr/local/bin/etcd\n",
    ": etcd.service: Failed to locate executable /usr/local/bin/etcd",
  ],
  ['{"level":"warn","msg":"failed to start etcd","error":"no route"}\n', ": failed to start etcd: no route"],
  ["flag provided but not defined: -typo\nUsage:\n", ": flag provided but not defined: -typo"],
  ['{"level":"info","msg":"starting"}\n', ""],
  ["", ""],
])("the reason why a member has ended is in its log: %s", async (log, reason) => {
  expect((await podAfter(log))?.trouble).toBe(ENDED + reason);
});

const settings = (url: string): string => `ETCD_INITIAL_CLUSTER=etcd-0=${url}\nETCD_INITIAL_CLUSTER_STATE=existing\n`;

test.each([
  ["has lost its data if it had joined before", { bootstrap: settings("http://127.0.0.1:1") }, true],
  ["has lost nothing if it is joining", { bootstrap: settings("http://10.0.0.1:2380") }, false],
  ["has lost nothing if it has data now", { bootstrap: settings("http://127.0.0.1:1"), head: "00\n" }, false],
])("a member that no peer has let in %s", async (_, files, isLost) => {
  const pod = await podAfter('{"level":"fatal","msg":"cannot fetch cluster info from peer urls"}\n', files);
  expect(/its data is gone.*hosts-recovery.md/.test(withAdvice(new Cluster({}, { hosts }), pod!))).toBe(isLost);
});
