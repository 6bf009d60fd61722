import { describeWithMachines } from "../systemd/machine";
import { byHand, oneAtATime, SETTINGS, setFlags, whileWriting } from "./by-hand";
import { UNIT } from "./layouts";
import { SIGN_WITH_CA, STORY_MS, type Story, withLayout } from "./story";

/* Each cluster has several faults. The operator does what each refusal says, and adopts the cluster in the end. */

jest.setTimeout(STORY_MS);

/** Runs a preview that is refused for all these reasons. Returns the commands that it quotes after each. */
async function refusedFor({ operator }: Story, ...reasons: string[]): Promise<string[]> {
  const refusal = await operator.refusal();
  for (const reason of reasons) expect(refusal).toContain(reason);
  return reasons.map((reason) => /`(.*?)`/.exec(refusal.slice(refusal.indexOf(reason)))?.[1] ?? "");
}

async function memberId({ cluster }: Story, index: number): Promise<string> {
  return (await cluster.etcdctl(index, cluster.files, "endpoint", "status")).split(", ")[1];
}

/** The remedy for another peer port, and for self-signed peers. */
function movePeers(story: Story, command: string): Promise<void> {
  return oneAtATime(story.cluster, async (machine, index) => {
    const words = command
      .replace("ID", await memberId(story, index))
      .replace("ADDRESS", machine.address)
      .split(" ");
    await story.cluster.etcdctl(index, story.cluster.files, ...words.slice(1));
    const url = words.at(-1)!.split("=")[1];
    setFlags(machine, { "listen-peer-urls": url, "initial-advertise-peer-urls": url });
  });
}

const peersAt =
  (scheme: string, port: number) =>
  ({ machine, machines }) => ({
    "listen-peer-urls": `${scheme}://${machine.address}:${port}`,
    "initial-advertise-peer-urls": `${scheme}://${machine.address}:${port}`,
    "initial-cluster": machines.map(({ name, address }) => `${name}=${scheme}://${address}:${port}`).join(),
  });

const isLast = ({ machine }) => machine.name === "node3";

describeWithMachines("the remedies work on three members while a client writes", () => {
  test(
    "for units with other names, a WAL directory, other ports, uneven hosts, a command and a variable",
    withLayout(
      byHand({
        flags: (site) => ({
          ...peersAt("http", 2382)(site),
          "wal-dir": "/var/wal",
          "data-dir": `/var/lib/${site.name}.etcd`,
          "listen-metrics-urls": "http://0.0.0.0:2390",
          ...(isLast(site) && { "max-txn-ops": 256 }),
        }),
        service: () => ["ExecStartPre=/bin/touch /run/unlocked", "Environment=TOKEN=hunter2"],
      }),
      async (story) => {
        const { cluster, operator } = story;
        const [, , last] = cluster.machines;
        last.inside(`mv /usr/local/bin/etcd /usr/bin; sed -i s,/usr/local/bin,/usr/bin, ${UNIT}`);
        for (const each of cluster.machines)
          each.inside(
            `systemctl disable --now etcd; mv ${UNIT} /etc/systemd/system/${each.name}.service; systemctl daemon-reload; systemctl enable --now ${each.name}`,
          );
        await whileWriting(cluster, async () => {
          const renames = await refusedFor(story, ...cluster.names.map((name) => `but as ${name}`));
          await oneAtATime(cluster, (machine, index) => machine.inside(renames[index]), false);

          const [, register] = await refusedFor(story, "move the directory to", "uses port 2382");
          await oneAtATime(cluster, (machine) => {
            machine.inside(`systemctl stop etcd; mv /var/wal /var/lib/${machine.name}.etcd/member/wal`);
            setFlags(machine, { "wal-dir": undefined });
          });
          await movePeers(story, register);

          const reasons = [
            "has its data in",
            "runs /usr/bin/etcd",
            "node3: 256",
            "the variable TOKEN",
            "ExecStartPre",
            "serves metrics",
          ];
          const [data, program] = await refusedFor(story, ...reasons);
          for (const machine of cluster.machines) {
            machine.inside(data.replace("DIRECTORY", `/var/lib/${machine.name}.etcd`));
            machine.inside(program.replace("PROGRAM", machine === last ? "/usr/bin/etcd" : "/usr/local/bin/etcd"));
            cluster.put(
              machine,
              `${UNIT}.d/override.conf`,
              "[Service]\nExecStartPre=/bin/touch /run/unlocked\nEnvironment=TOKEN=hunter2\n",
            );
            machine.inside("systemctl daemon-reload; rm /run/unlocked");
          }
          operator.lines.push(
            `dataDir: "${data.split(" ").at(-1)}", binary: { path: "${program.split(" ").at(-1)}" },`,
          );
          operator.lines.push('extraArgs: { "max-txn-ops": "256" }, acceptChanges: ["listen-metrics-urls"],');
          await operator.pasteBlock();
          expect(await operator.up()).toContain("accepted: every member would get another --listen-metrics-urls");
        });
        for (const machine of cluster.machines)
          expect(
            machine.inside("ls /run/unlocked; cat /proc/$(systemctl show etcd --value -p MainPID)/environ"),
          ).toContain("TOKEN=hunter2");
        expect(operator.printed).not.toContain("hunter2");
        await operator.up("delete args.adopt; delete args.acceptChanges");
        await operator.expectNoChanges();
      },
    ),
  );

  test(
    "for self-signed peers, another client port, a name that no argument takes, and a package's drop-in",
    withLayout(
      byHand({
        flags: (site) => ({ ...peersAt("https", 2380)(site), "peer-auto-tls": true }),
        files: () => ({ "/usr/lib/systemd/system/etcd.service.d/user.conf": "[Service]\nUser=root\n" }),
      }),
      async (story) => {
        const { cluster, operator } = story;
        const [first] = cluster.machines;
        const at = (...ports: number[]) => ports.map((port) => `http://${first.address}:${port}`).join();
        setFlags(first, { name: "a/b", "listen-client-urls": at(4001), "advertise-client-urls": at(4001) });
        first.inside("systemctl restart etcd");
        await whileWriting(cluster, async () => {
          const [register] = await refusedFor(story, "--peer-auto-tls=true", "serves clients on port 4001");
          setFlags(first, { "listen-client-urls": at(4001, 2379), "advertise-client-urls": at(2379) });
          first.inside("systemctl restart etcd");
          await movePeers(story, register);

          await refusedFor(
            story,
            "rename the member",
            "Move it to /etc/systemd/system/etcd.service.d",
            `no longer serves clients at ${first.address}:4001`,
          );
          setFlags(first, { name: "node1", "listen-client-urls": at(2379) });
          first.inside("systemctl restart etcd");
          for (const machine of cluster.machines)
            machine.inside(`mv /usr/lib/systemd/system/etcd.service.d ${UNIT}.d; systemctl daemon-reload`);
          await operator.pasteBlock();
          await operator.up();
        });
        await operator.expectNoChanges();

        // The guide's way back to the previous unit.
        const urn = "urn:pulumi:production::shop::etcd:index:EtcdHosts::etcd";
        await operator.pulumi(["state", "delete", "--target-dependents", "--force", "--yes", urn]);
        const back = "mv etcd.service.replaced etcd.service; rm etcd.service.d/10-pulumi-etcd-*";
        const dropIn = "mv etcd.service.d/user.conf.replaced etcd.service.d/user.conf";
        await whileWriting(cluster, () =>
          oneAtATime(cluster, (machine) => machine.inside(`cd /etc/systemd/system; ${back}; ${dropIn}`)),
        );
      },
    ),
  );

  test(
    "for a separate peer client certificate, uneven client authentication, an added CA, and root without a password",
    withLayout(
      byHand({
        hasTls: true,
        flags: (site) => ({
          "peer-client-cert-file": "/pki/out.pem",
          "peer-client-key-file": "/pki/member-key.pem",
          "client-cert-auth": !isLast(site),
          "peer-cert-allowed-hostname": "127.0.0.1",
        }),
        files: ({ pki, machine }) => ({ "/pki/out.pem": pki.read(machine.name) }),
      }),
      async (story) => {
        const { cluster, operator } = story;
        const { files, pki } = cluster;
        cluster.lendCa(operator.folder);
        pki.issue("office");
        pki.issue("laptop", { by: "office" });
        operator.lines.push(SIGN_WITH_CA);
        operator.edits = `args.ca += ${JSON.stringify(pki.read("office"))};`;
        await whileWriting(cluster, async () => {
          await refusedFor(story, "remove --peer-client-cert-file");
          await oneAtATime(cluster, (machine) =>
            setFlags(machine, { "peer-client-cert-file": undefined, "peer-client-key-file": undefined }),
          );
          await refusedFor(story, "give the members the same --client-cert-auth", "below the CA CN=office");
          await oneAtATime(cluster, (machine) => setFlags(machine, { "client-cert-auth": "true" }));
          operator.edits = "";
        });

        // The HTTP gateway refuses certificates with a common name from here on, so locks stand in for the writer.
        for (const user of ["root", "app"]) {
          await cluster.etcdctl(0, files, "user", "add", user, "--no-password");
          await cluster.etcdctl(0, files, "user", "grant-role", user, "root");
        }
        await cluster.etcdctl(0, files, "auth", "enable");
        const release = await cluster.holdLocks(files, 10);
        const [commands] = await refusedFor(story, "If root has no password");
        for (const command of commands.split("; ")) await cluster.etcdctl(0, files, ...command.split(" ").slice(1));
        operator.lines.push('tls: { certificates: [{ alias: "client", commonName: "updates" }] },');
        expect(await operator.pasteBlock()).toContain('commonName: "root"');
        await operator.up();
        await cluster.etcdctl(0, files, "user", "delete", "node1");
        await operator.up('args.rollout.restart = "1"');
        expect(await release()).toEqual([]);
        await cluster.expectRefused({ ca: "ca", leaf: "laptop" });
      },
    ),
  );

  test(
    "for a full database, and a disk in the data directory",
    withLayout(byHand({ flags: () => ({ "quota-backend-bytes": 1_000_000 }) }), async (story) => {
      const { cluster, operator } = story;
      const put = () => cluster.etcdctl(0, undefined, "put", "big", "x".repeat(100_000));
      for (let i = 0; i < 60 && (await put().catch(() => undefined)); i++);
      await expect(put()).rejects.toThrow("database space exceeded");
      await operator.pasteBlock();
      expect(await operator.up()).toContain("the NOSPACE alarm is raised, and adoption leaves it");
      await operator.up('delete args.adopt; delete args.extraArgs; args.settings.quota = "1Gi"');
      await put();

      const [, , last] = cluster.machines;
      const wal = "/var/lib/etcd/member/wal";
      last.inside(
        `systemctl stop etcd; mv ${wal} /disk; mkdir ${wal}; mount --bind /disk ${wal}; systemctl start etcd; rm ${SETTINGS}`,
      );
      await whileWriting(cluster, async () => {
        operator.edits += 'args.rollout.replace = "node3";';
        const [move] = await refusedFor(story, `mounted at ${wal}`);
        last.inside(move);
        await operator.up();
      });
      await cluster.expectServing(undefined);
    }),
  );
});
