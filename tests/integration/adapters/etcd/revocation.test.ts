import { X509Certificate } from "node:crypto";
import { writeFileSync } from "node:fs";
import { connect } from "node:net";
import { memberHost, parseSpec } from "../../../../config";
import { probeMember } from "../../../../engine/adapters/etcd/probe";
import { enforcementFaults } from "../../../../engine/tls";
import { revocationList, serialOf } from "../../../../engine/x509";
import { podFlags, renderWorkload, TLS, withRevocations } from "../../../../manifests";
import { describeWithEtcd, eventually } from "./etcd-process";
import { RenderedMembers } from "./rendered-members";

jest.setTimeout(60_000);

const ADDRESS = "127.0.0.33";
const transport = { connect: async (_member, port) => connect(port, ADDRESS) };

/** Numbers that DER writes with a leading zero, with one byte, and with twenty. */
const OTHERS = ["80", "1", "7f".repeat(20)];

describeWithEtcd("the revocation list", () => {
  test.each([
    ["etcd", {}, [2379, 2382, 2380]],
    ["etcd", { httpPort: 2383 }, [2379, 2383, 2382, 2380]],
    ["etcd-3.6", { httpPort: 2383 }, [2379, 2383, 2382, 2380]],
    ["etcd-3.5", { httpPort: 2383 }, [2379, 2383, 2382, 2380]],
  ])("is enforced on every port of %s with %j, which the update can tell", async (binary, settings, ports) => {
    const tls = { issuer: {}, peer: { membersOnly: false }, certificates: [{ alias: "metrics-exporter" }] };
    const config = {
      name: "db",
      namespace: "orders",
      replicas: 1,
      tls,
      settings,
      monitoring: { tls: true, podMonitor: {} },
    };
    const { spec: parsed } = parseSpec(config);
    const spec = { ...parsed, tls: withRevocations(parsed.tls, 1) };
    const members = new RenderedMembers(spec, [ADDRESS], binary);
    const [root, leaked] = ["root", "orders"].map((name) => members.authority.issue(name, ["IP:127.0.0.1"]));
    const serial = serialOf(new X509Certificate(leaked.certificate));
    const write = (serials) => writeFileSync(members.crlFile, Buffer.from(revocationList(serials), "base64"));
    const address = { pod: "db-0", host: memberHost(spec, 0), scheme: "https" };
    const credentials = (leaf) => ({ ...leaf, caBundle: members.authority.ca });
    const probe = (to, deadlineMs, target) => probeMember(transport, to, target, deadlineMs);
    const cluster = {
      spec,
      ports: { etcd: { probe } },
      address: () => address,
      loadCredentials: () => credentials(root),
    };
    const pod = { name: "db-0", flags: podFlags(renderWorkload(spec, { stage: TLS }).spec.template.spec) };
    const faults = (last) =>
      enforcementFaults(cluster, pod, { number: 1, revoked: [{ serial: last, client: "orders" }] });
    const asLeaked = () =>
      probe({ ...address, credentials: credentials(leaked) }, 3000, {
        port: ports[1],
        protocol: ports[1] === 2382 ? "metrics" : "http",
      });
    try {
      write([]);
      members.start(TLS);
      const accepted = ports.map((port) => `db-0: the revoked certificate of orders is accepted on port ${port}`);
      await eventually(async () => expect(await faults(serial)).toEqual(accepted));
      expect(await asLeaked()).toBe("accepted");
      write([...OTHERS, serial]);
      for (const each of [...OTHERS, serial]) expect(await faults(each)).toEqual([]);
      expect(await asLeaked()).toBe("refused");
      writeFileSync(members.crlFile, "");
      expect(await faults(serial)).toContain("db-0: a valid certificate is refused on port 2379");
    } finally {
      await members.remove();
    }
  });
});
