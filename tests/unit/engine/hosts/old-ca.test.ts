import { parseHosts } from "../../../../config";
import type { HostsCluster } from "../../../../engine/cluster";
import { keptOldCa } from "../../../../engine/hosts";
import { Authority } from "../../../simulation/world/pki";

const NOW = Date.parse("2030-01-01");
const { spec } = parseHosts({ hosts: [{ name: "etcd-0", address: "10.0.0.10", ssh: { user: "root" } }], tls: {} }, [
  "server",
]);
const root = Authority.root("root");
const mid = root.intermediate("mid", { notAfter: new Date("2030-01-10") });

function handed(signer: Authority, ca = root) {
  const { certificate, key } = signer.issue("server");
  return { spec, ca: ca.certificate, leaves: { server: { certificate: certificate + signer.certificate, key } } };
}

test("hosts warn of another CA only if the old one's certificates still work", async () => {
  const cluster = {
    secret: async () => handed(mid).leaves.server,
    ports: { clock: { now: () => NOW } },
  } as unknown as HostsCluster;
  const other = Authority.root("other");
  expect(await keptOldCa(cluster, handed(root.intermediate("mid")))).toEqual([expect.stringContaining("still work")]);
  expect(await keptOldCa(cluster, handed(mid))).toEqual([]);
  expect(await keptOldCa(cluster, handed(other, other))).toEqual([]);
});
