import { execFile } from "node:child_process";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { findEtcd } from "../../integration/adapters/etcd/etcd-process";
import type { Leaf, TestAuthority } from "../../integration/adapters/etcd/tls-material";

/** The members as `ID name`, and the cluster's ID. */
async function identities(address: string, authority?: TestAuthority, leaf?: Leaf): Promise<string[]> {
  const files =
    authority && leaf
      ? [`--cacert=${authority.caFile}`, `--cert=${leaf.certificateFile}`, `--key=${leaf.keyFile}`]
      : [];
  const endpoint = `--endpoints=${authority ? "https" : "http"}://${address}:2379`;
  const args = ["member", "list", "--write-out=json", "--hex", "--command-timeout=5s", endpoint, ...files];
  const { stdout } = await promisify(execFile)(join(dirname(findEtcd()!), "etcdctl"), args);
  const { header, members } = JSON.parse(stdout) as {
    header: { cluster_id: string };
    members: { ID: string; name: string }[];
  };
  return [`cluster ${header.cluster_id}`, ...members.map(({ ID, name }) => `${ID} ${name}`).sort()];
}

/** As `identities`, as soon as the member answers. */
export async function answering(address: string, authority?: TestAuthority, leaf?: Leaf): Promise<string[]> {
  for (let attempt = 0; ; attempt++) {
    try {
      return await identities(address, authority, leaf);
    } catch (error) {
      if (attempt > 20) throw error;
      await new Promise((resolve) => setTimeout(resolve, 500));
    }
  }
}
