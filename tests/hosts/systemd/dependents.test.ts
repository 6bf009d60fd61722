import { destroyHosts } from "../../../engine/hosts";
import { findEtcd } from "../../integration/adapters/etcd/etcd-process";
import { HostsCluster } from "../ssh/cluster";
import { write } from "../ssh/hand-made";
import { describeWithMachines, machines } from "./machine";

jest.setTimeout(600_000);

const ETC = "/etc/systemd/system";

const service = (...lines: string[]) => ["[Unit]", ...lines, "[Service]", "ExecStart=/bin/sleep infinity"].join("\n");

const FILES = {
  [`${ETC}/requires.service`]: service("After=etcd.service", "Requires=basic.target etcd.service"),
  [`${ETC}/requisite.service`]: service("Requisite=etcd.service"),
  [`${ETC}/bound\\x2dto.service`]: service("BindsTo=etcd.service", "After=etcd.service"),
  [`${ETC}/part@.service`]: service("PartOf=etcd.service"),
  [`${ETC}/propagated.service`]: service(),
  [`${ETC}/propagated.service.d/etcd.conf`]: "[Unit]\nStopPropagatedFrom=etcd.service",
  "/usr/lib/systemd/system/packaged.service": service("Requires=etcd.service"),
  [`${ETC}/aliased.service`]: service("Requires=store.service"),
  [`${ETC}/linked.service`]: service(),
  [`${ETC}/stopped.target`]: "[Unit]\nRequires=etcd.service",
  [`${ETC}/indirect.service`]: service("PartOf=stopped.target"),
  [`${ETC}/unloaded.service`]: service(),
  [`${ETC}/wants.service`]: service("Wants=etcd.service", "After=etcd.service", "PartOf=my-etcd.service"),
  [`${ETC}/off.service`]: service("Requires=etcd.service"),
};

const DEPENDENT = "requires requisite bound\\x2dto part@one propagated packaged aliased linked indirect unloaded"
  .split(" ")
  .map((name) => `${name}.service`);

describeWithMachines("units that depend on a member", () => {
  const cluster = new HostsCluster(machines(1));
  const [machine] = cluster.hosts;
  const all = [...DEPENDENT, "wants.service"].map((name) => `'${name}'`).join(" ");
  const processes = (units = all) => machine.inside(`systemctl show --value --property=MainPID ${units}`).match(/\d+/g);
  afterAll(() => cluster.remove());

  /** Does what one line of the refusal says. */
  function follow(line: string): void {
    const file = /\((\/\S+)\)/.exec(line)![1];
    if (line.includes("Delete that link")) return void machine.inside(`rm ${file}; ${/run `(.*?)`/.exec(line)![1]}`);
    const [, name, setting, added] = /remove (\S+) from (\w+=), add the line (\S+) below it/.exec(line)!;
    const edited = /Copy that file to (\S+)\./.exec(line)?.[1] ?? file;
    const text = machine.inside(`cat '${file}'`);
    put(
      edited,
      text.replace(new RegExp(`^${setting}.*`, "m"), (old) => `${old.replace(name, "")}\n${added}`),
    );
  }

  function put(path: string, text: string): void {
    machine.inside(`mkdir -p "$(dirname '${path}')"`);
    write(machine, `'${path}'`, text);
  }

  test("stop the preview, and keep running through its remedy, a change of user and a removal", async () => {
    machine.install("/usr/local/bin/etcd", findEtcd()!);
    await cluster.start();
    await cluster.up(cluster.request({}));
    for (const [path, text] of Object.entries(FILES)) put(path, text);
    machine.inside(`ln -s etcd.service ${ETC}/store.service; systemctl add-requires linked.service etcd.service`);
    machine.inside(`systemctl start ${all}`);
    put(`${ETC}/unloaded.service.d/etcd.conf`, "[Unit]\nRequires=etcd.service");
    const [before, member] = [processes(), processes("etcd")];
    expect(before).not.toContain("0");
    expect(await cluster.plan(cluster.request({}))).toEqual([]);

    const request = cluster.request({ user: "kv" });
    const refusal = await cluster.preview(request).then(String, ({ message }: Error) => message);
    const lines = refusal.split("\n").filter((line) => line.includes("would stop"));
    expect(lines.map((line) => /would stop (.*) along/.exec(line)![1]).sort()).toEqual([...DEPENDENT].sort());
    const destroy = () => destroyHosts(cluster.ports(request.spec), request.spec, request, "test");
    await expect(destroy()).rejects.toThrow("would stop requires.service");
    expect(processes("etcd")).toEqual(member);

    for (const line of lines) follow(line);
    machine.inside("systemctl daemon-reload");
    await cluster.up(request);
    expect(processes("etcd")).not.toEqual(member);
    await destroy();
    expect([processes("etcd"), processes()]).toEqual([["0"], before]);
  });
});
