import { eventually } from "../../integration/adapters/etcd/etcd-process";
import { describeWithMachines, type Machine } from "../systemd/machine";
import { byHand, SETTINGS, whileWriting } from "./by-hand";
import { UNIT } from "./layouts";
import { SIGN_WITH_CA, STORY_MS, withLayout } from "./story";

jest.setTimeout(STORY_MS);

/** etcd exits on this key, and no trial without etcd can know that. */
const BROKEN = 'args.extraArgs = { "auth-token": "jwt,pub-key=/pki/ca.pem,priv-key=/pki/ca.pem,sign-method=RS256" }';

const DROP_INS = {
  [`${UNIT}.d/start.conf`]: "[Service]\nExecStart=\nExecStart=/usr/local/bin/etcd\nNice=-3\n",
  [`${UNIT}.d/limits.conf`]: "[Service]\nLimitNPROC=5000\n",
};

/** The units, the process, and the owners and modes of the data. etcd may write its first snapshot, with another mode. */
function installation(machine: Machine): string {
  return machine.inside(`cd /etc/systemd/system; find etcd* */etcd.service -printf '%p %u %m %l\\n' | sort; cat etcd.service etcd.service.d/*
    pid=$(systemctl show etcd --value -p MainPID); stat -c %U /proc/$pid; tr '\\0' ' ' </proc/$pid/cmdline
    find /var/lib/etcd -printf '%y %u:%g\\n' ! -name '*.snap' -printf '%y %m\\n' | sort -u`);
}

describeWithMachines("a member that cannot start on its new unit", () => {
  test(
    "gets back its unit, drop-ins and owners in a cluster of one, also after a killed update, and after its adoption",
    withLayout(byHand({ hosts: ["node1"], files: () => DROP_INS }), async ({ cluster, operator }) => {
      const [machine] = cluster.machines;
      const before = installation(machine);
      await operator.pasteBlock();
      operator.edits = `${BROKEN}; args.user = "etcd";`;
      const killed = operator.start("up", "--yes", "--skip-preview");
      await eventually(async () => machine.inside(`grep -q pulumi-etcd ${UNIT}`), 120_000);
      await machine.crashed("etcd");
      killed.kill();
      await killed.code;
      await operator.pulumi(["cancel", "--yes"]);

      const output = await operator.pulumi(["up", "--yes"], true);
      expect(output).toContain("put back the previous unit of node1");
      expect(output.replace(/\s+/g, " ")).toContain(
        "has put back the previous unit, drop-ins and file owners of node1",
      );
      await cluster.expectServing(undefined);
      expect(installation(machine)).toBe(before);

      operator.edits = "";
      await operator.up();
      const adopted = installation(machine);
      expect(adopted).toContain("User=root");
      operator.edits = `${BROKEN}; args.user = "etcd"; delete args.adopt;`;
      expect(await operator.pulumi(["up", "--yes", "--skip-preview"], true)).toContain("has put back");
      await cluster.expectServing(undefined);
      expect(installation(machine)).toBe(adopted);
    }),
  );

  test(
    "gets back the installer's unit among three members with mutual TLS, while a client writes",
    withLayout(byHand({ hasTls: true, files: () => DROP_INS }), async ({ cluster, operator }) => {
      const before = cluster.machines.map(installation);
      cluster.lendCa(operator.folder);
      operator.lines.push(SIGN_WITH_CA);
      await operator.pasteBlock();
      await whileWriting(cluster, async () => {
        operator.edits = BROKEN;
        expect(await operator.pulumi(["up", "--yes", "--skip-preview"], true)).toContain("has put back");
        await cluster.expectServing(cluster.files);
        expect(cluster.machines.map(installation)).toEqual(before);
        operator.edits = "";
        await operator.up();
      });
      await operator.expectNoChanges();
    }),
  );
});

describeWithMachines("a unit that could not run", () => {
  test(
    "is refused before the member stops, and runs after each remedy",
    withLayout(
      byHand({ hosts: ["node1"], flags: () => ({ "log-outputs": "/usr/local/etcd.log" }) }),
      async ({ cluster, operator }) => {
        const [machine] = cluster.machines;
        const process = () => machine.inside("systemctl show etcd --value -p MainPID");
        const started = process();
        await operator.pasteBlock();
        operator.edits = 'args.user = "kv";';
        machine.inside("useradd -r -N kv");
        const follow = async (rule: string) => {
          const refusal = await operator.refusal();
          expect(refusal).toContain(rule);
          machine.inside(/Run `(.*?)`/.exec(refusal.slice(refusal.indexOf(rule)))![1]);
        };
        await follow("could not write its log /usr/local/etcd.log");

        const holder = `systemd-socket-activate -l 127.0.0.1:2381 sleep infinity`;
        machine.inside(`systemd-run --unit=other ${holder}; chmod 700 /usr/local/bin`);
        cluster.put(machine, `${UNIT}.d/hide.conf`, "[Service]\nInaccessiblePaths=/var/lib\n");
        const refusal = await operator.refusal();
        for (const rule of [
          "could not run /usr/local/bin/etcd",
          "could not write to /var/lib/etcd",
          "port 2381 for metrics",
        ])
          expect(refusal).toContain(rule);
        cluster.put(machine, `${UNIT}.d/hide.conf`, "[Service]\nReadOnlyPaths=/missing\n");
        expect(await operator.refusal()).toContain("a sandbox that systemd cannot set up");
        machine.inside(`systemctl stop other; chmod 755 /usr/local/bin; rm ${UNIT}.d/hide.conf`);
        expect([process(), machine.inside("ls /run /run/systemd/system; systemctl --failed")]).toEqual([
          started,
          expect.not.stringContaining("pulumi"),
        ]);

        await operator.up(`args.extraEnv = [{ name: "NOTE", value: "one\\nNice=5 %n $HOME" }]`);
        await cluster.expectServing(undefined);
        expect(machine.inside(`cat /proc/${process().trim()}/environ`)).toContain("\0NOTE=one\nNice=5 %n $HOME\0");
        expect(machine.inside(`stat -c %U /var/lib/etcd/member ${SETTINGS}`)).toBe("kv\nroot\n");
        operator.edits += 'args.hosts[0].clientAddress = "10.99.0.1";';
        expect(await operator.refusal()).toContain("could not listen on 10.99.0.1");
        machine.inside("ip address add 10.99.0.1/32 dev host0");
        await operator.up();
        expect(machine.inside("etcdctl --endpoints=10.99.0.1:2379 member list")).toContain(
          ":2380, http://10.99.0.1:2379",
        );
      },
    ),
  );
});
