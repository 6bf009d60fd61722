import { ForeignMember } from "../../../engine/adapters/hosts/adoption/foreign-member";
import { SECTION } from "../../../engine/adapters/hosts/scripts";
import { Authority } from "../../simulation/world/pki";
import { ADDRESSES, installed } from "../../unit/engine/adoption/installed";

const FILES = {
  "/pki/ca.pem": Authority.root("clients").certificate,
  "/pki/peer.pem": Authority.root("peers").certificate,
};

test.each([
  ["/pki/ca.pem", FILES["/pki/ca.pem"].trim()],
  [undefined, ""],
])("a member that is not adopted yet tells the CAs of its client port from its peers': %s", async (file, cas) => {
  const etcd = installed(0, "https", {
    flags: { "trusted-ca-file": file, "peer-trusted-ca-file": "/pki/peer.pem" },
  });
  const ssh = {
    run: async () =>
      Object.entries(FILES)
        .map(([path, text]) => `${SECTION}${path}\n${text}\n`)
        .join(""),
    forward: () => Promise.reject(new Error("refused")),
  };
  const place = { name: "node0", address: ADDRESSES[0], listenAddress: ADDRESSES[0] };
  expect((await new ForeignMember(ssh, etcd, {}, place).pod("node0", 0)).clientCas).toBe(cas);
});
