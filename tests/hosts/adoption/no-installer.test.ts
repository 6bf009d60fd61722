import { get } from "node:https";
import { describeWithMachines } from "../systemd/machine";
import { TUTORIAL, UNIT } from "./layouts";
import { STORY_MS, upWithLocks, withLayout } from "./story";

jest.setTimeout(STORY_MS);

function askPeerPort(address: string, cert: string, key: string) {
  return new Promise((resolve, reject) => {
    const options = { cert, key, rejectUnauthorized: false, agent: false };
    get(`https://${address}:2380/members`, options, (answer) =>
      answer.toArray().then((chunks) => resolve(chunks.join("")), reject),
    ).on("error", reject);
  });
}

describeWithMachines("after an adoption", () => {
  test(
    "a layout of no installer keeps its settings, its local plaintext, and the CAs of its ports apart",
    withLayout(TUTORIAL, async (story) => {
      const { cluster, operator } = story;
      const [machine] = cluster.machines;
      expect(await operator.refusal()).toContain("to the --trusted-ca-file bundle, restart etcd");
      for (const each of cluster.machines)
        each.inside("cat /opt/pki/peer-ca.pem >>/opt/pki/ca.pem; systemctl restart etcd");
      for (const each of cluster.machines) each.inside("chmod 700 /srv");
      await operator.pasteBlock();
      operator.lines.push(`acceptChanges: ["listen-metrics-urls"],`);
      const output = await upWithLocks(story, cluster.files);
      expect(output).toContain("no longer serves metrics at http://0.0.0.0:2381");
      // etcd also compares a peer's address with its certificate, so this one names the address of the tests.
      const [, memberName] = /--peer-cert-allowed-hostname=(\S+)/.exec(machine.inside(`cat ${UNIT}`))!;
      cluster.pki.issue("member", { by: "peer-ca", names: [memberName, "10.213.0.1"] });
      const askAs = (name: string) =>
        askPeerPort(machine.address, cluster.pki.read(name), cluster.pki.read(`${name}-key`));
      expect(await askAs("member")).toContain("peerURLs");
      await expect(askAs("app")).rejects.toThrow();
      expect(machine.inside("/usr/local/bin/etcdctl get order")).toBe("order\npaid\n");
      await cluster.expectRefused(undefined);
      expect(machine.inside("systemctl show etcd --value --property=Nice,RequiresMountsFor")).toMatch(
        /^-3\n.*\/srv\/default.etcd/,
      );
      await operator.pulumi(["preview", "--expect-no-changes"]);
    }),
  );
});
