import { parseHosts } from "../../../../config";
import type { HostsCluster } from "../../../../engine/cluster";
import { endingChains, keptOldCa } from "../../../../engine/hosts";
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

test("hosts warn two weeks before an intermediate expires", () => {
  expect(endingChains(handed(mid), NOW)).toEqual([expect.stringMatching(/^CN=mid .* expires on Jan 10/)]);
  expect(endingChains(handed(mid), Date.parse("2029-12-20"))).toEqual([]);
});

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
