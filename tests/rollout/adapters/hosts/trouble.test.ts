import type { HostsSpec } from "../../../../config/types";
import { Host } from "../../../../rollout/adapters/hosts/host";
import { SECTION } from "../../../../rollout/adapters/hosts/scripts";
import type { Ssh } from "../../../../rollout/adapters/hosts/ssh";
import { withAdvice } from "../../../../rollout/data";

const place = { name: "etcd-0", address: "10.0.0.1", listenAddress: "10.0.0.1" };
const hosts: HostsSpec = {
  members: [place],
  binary: "/usr/local/bin/etcd",
  dataDir: "/var/lib/etcd",
  configDir: "/etc/etcd",
  service: "etcd",
  user: "etcd",
};

const UNIT = 'Environment="PULUMI_ETCD_TEMPLATE_HASH=abc"\nExecStart=/usr/local/bin/etcd \\\n';

/** What the adapter says about a member whose service systemd is about to restart. */
async function troubleAfter(log: string): Promise<string | undefined> {
  const service = "ActiveState=activating\nSubState=auto-restart\nResult=exit-code\nExecMainStatus=1\n";
  const sections = Object.entries({ service, unit: UNIT, next: UNIT, log });
  const run = async () => sections.map(([name, text]) => `${SECTION}${name}\n${text}`).join("");
  return (await new Host({ run } as unknown as Ssh, place, 0, hosts, false).pod())?.trouble;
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
  ['{"level":"info","msg":"starting"}\n', ""],
  ["", ""],
])("the reason why a member has ended is in its log: %s", async (log, reason) => {
  expect(await troubleAfter(log)).toBe(ENDED + reason);
});

test("a member whose data is gone is recognized by its log, and the error says what to do on a host", async () => {
  const trouble = await troubleAfter(
    '{"level":"fatal","msg":"discovery failed","error":"couldn\'t find local name"}\n',
  );
  expect(withAdvice({ hosts }, trouble!)).toMatch(/its data is gone.*hosts-recovery.md/);
});
