import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { EtcdAdapter } from "../../../../engine/adapters/etcd";
import type { MemberAddress } from "../../../../engine/ports";
import { Authority } from "../../../simulation/world/pki";
import { describeWithEtcd, eventually, TestCluster, testMembers } from "./etcd-process";

jest.setTimeout(60_000);

describeWithEtcd("a member whose only CA is an intermediate", () => {
  const root = Authority.root("root");
  const middle = root.intermediate("middle");
  let folder: string;
  let cluster: TestCluster;
  let etcd: EtcdAdapter;

  function trusting({ certificate: caBundle }: Authority): MemberAddress {
    return { ...cluster.members[0]!, scheme: "https", credentials: { ...middle.issue("client"), caBundle } };
  }

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "etcd-anchor-"));
    const members = await testMembers(1);
    const { host, clientPort } = members[0]!;
    const { certificate, key } = middle.issue("server", { names: { dnsNames: [host] } });
    const flags = Object.entries({ cert: certificate + middle.certificate, key, "trusted-ca": middle.certificate }).map(
      ([name, pem]) => {
        writeFileSync(join(folder, name), pem);
        return `--${name}-file=${join(folder, name)}`;
      },
    );
    cluster = new TestCluster(members, flags, { client: "https", peer: "http" });
    cluster.start();
    etcd = new EtcdAdapter({ connect: async () => connect(clientPort, "127.0.0.1") });
    await eventually(() => etcd.status(trusting(root), 5000));
  });
  afterAll(async () => {
    await cluster?.stop();
    rmSync(folder, { recursive: true });
  });

  test("answers calls and probes", async () => {
    expect(await etcd.memberList(trusting(middle), 5000)).toHaveLength(1);
    expect(await etcd.probe(trusting(middle), 5000)).toBe("accepted");
  });

  test("is not trusted under another name, or by another intermediate of its root", async () => {
    for (const member of [{ ...trusting(middle), host: "other" }, trusting(root.intermediate("middle"))]) {
      await expect(etcd.memberList(member, 5000)).rejects.toThrow(/cert/);
      await expect(etcd.probe(member, 5000)).rejects.toThrow("its certificate is not trusted");
    }
  });
});
