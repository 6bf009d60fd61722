import { execFileSync } from "node:child_process";
import { dirname, join } from "node:path";
import { findEtcd } from "../../../integration/adapters/etcd/etcd-process";
import type { FaultyHosts } from "./hosts";

/** Replaces a member whose data is gone by a new one, as docs/recovery.md says. The members have no TLS. */
export function replaceMember({ hosts }: FaultyHosts, name: string): void {
  const host = hosts.find((each) => each.name === name)!;
  const others = hosts.filter((each) => each !== host).map(({ address }) => `http://${address}:2379`);
  const program = join(dirname(findEtcd()!), "etcdctl");
  const etcdctl = (...args: string[]) =>
    execFileSync(program, [...args, `--endpoints=${others}`], { encoding: "utf8", timeout: 20_000 });
  const [, id = ""] = new RegExp(`^(\\w+), \\w+, ${name},`, "m").exec(etcdctl("member", "list")) ?? [];
  etcdctl("member", "remove", id);
  const printed = etcdctl("member", "add", name, `--peer-urls=http://${host.address}:2380`);
  const variables = printed.match(/^ETCD_INITIAL_CLUSTER(_STATE)?=.*$/gm) ?? [];
  host.inside("systemctl stop etcd.service; rm -rf /var/lib/etcd/member");
  host.inside(`echo '${variables.join("\n")}' >/etc/etcd/pulumi-etcd/bootstrap.env`);
  host.inside("systemctl start --no-block etcd.service");
}
