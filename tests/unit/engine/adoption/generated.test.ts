import * as fc from "fast-check";
import { adoptedDropIn, withConfigFile } from "../../../../engine/adoption";
import { finalStage, hostFlags } from "../../../../manifests";
import { renderUnit } from "../../../../manifests/hosts/unit";
import { installed, preview, usualFlags } from "./installed";

/* Whatever a member has, the preview names it, or the adopted member has it, too. */

const RUNS = { seed: 20_271, numRuns: 300 };
const DROP_INS = "/etc/systemd/system/etcd.service.d";

const named = (texts: string[], name: string) =>
  texts.some((text) => text.includes(`"${name}"`) || text.includes(` ${name}=`));

/** With a beginning and an ending of known names, which a careless pattern would match. */
const invented = (beginnings: string[], endings: string[]) =>
  fc.tuple(fc.constantFrom(...beginnings), fc.constantFrom(...endings)).map((parts) => parts.join(""));

/** The value of the last line wins. */
function lastValues(unit: string, dropIns: Record<string, string>): Record<string, string> {
  const texts = [
    unit,
    ...Object.keys(dropIns)
      .sort()
      .map((path) => dropIns[path]),
  ];
  return Object.fromEntries(texts.flatMap((text) => [...text.matchAll(/^(\w+)=(.*)$/gm)].map((line) => line.slice(1))));
}

test("the directives of a unit and of its drop-ins", async () => {
  const known = ["Nice", "OOMScoreAdjust", "TasksMax", "TimeoutStopSec", "RestartSec", "LimitNPROC"];
  const risky = ["WatchdogSec", "RuntimeMaxSec", "FileDescriptorStoreMax", "RestartPreventExitStatus"];
  const unknown = invented(
    ["Newer", "ProtectNewer", "LimitNewer", "ExecNewer", "MemoryNewer"],
    ["", "Sec", "Directory"],
  );
  const name = fc.oneof({ weight: 8, arbitrary: fc.constantFrom(...known) }, fc.constantFrom(...risky), unknown);
  const lines = fc.array(
    fc.tuple(name, fc.constantFrom("5", "7", "")).map((line) => line.join("=")),
    { maxLength: 2 },
  );
  const text = (each: string[]) => ["[Service]", ...each, ""].join("\n");
  const dropIn = fc
    .tuple(lines, fc.boolean())
    .map(([each, starts]) => text(starts ? [...each, "ExecStart=/etcd"] : each));
  const path = fc.constantFrom("05-a", "20-b", "override").map((each) => `${DROP_INS}/${each}.conf`);
  let adopted = 0;
  const property = fc.property(lines.map(text), fc.dictionary(path, dropIn), (unit, dropIns) => {
    const etcd = installed(0, "http", { unit, dropIns });
    const { texts, spec } = preview([etcd]);
    const staying = Object.entries(dropIns).filter(([, each]) => !each.includes("ExecStart="));
    const own = renderUnit(spec, 0, { stage: finalStage(spec), trustRevision: undefined, annotations: {} });
    const after = lastValues(own, {
      ...Object.fromEntries(staying),
      [`${DROP_INS}/10-pulumi-etcd-adopted.conf`]: adoptedDropIn(etcd, "etcd") ?? "",
    });
    const { ExecStart: _, ...before } = lastValues(unit, dropIns);
    const isKept = (each: string) =>
      before[each] === ""
        ? [undefined, "", lastValues(own, {})[each]].includes(after[each])
        : known.includes(each) && after[each] === before[each];
    expect(Object.keys(before).filter((each) => !named(texts, each) && !isKept(each))).toEqual([]);
    if (texts.length === 0) adopted += 1;
  });
  await fc.assert(property, RUNS);
  expect(adopted).toBeGreaterThan(50);
});

test("flags, variables and the keys of a config file", async () => {
  const known = ["max-wals", "max-txn-ops", "bcrypt-cost", "snapshot-count", "backend-batch-limit"];
  const unknown = invented(
    ["newer", "listen-newer", "discovery-newer", "proxy-newer", "initial-cluster-newer", "socket-newer"],
    ["", "-urls", "-key-file", "-client-cert-auth", "-directory"],
  );
  const names = fc.uniqueArray(fc.oneof(fc.constantFrom(...known), unknown), { maxLength: 4 });
  const variableOf = (name: string) => `ETCD_${name.toUpperCase().replaceAll("-", "_")}`;
  const styles = fc.constantFrom("flags", "variables", "file");
  const property = fc.property(names, styles, fc.constantFrom("3.5.37", "3.6.18", "3.7.5"), (all, style, version) => {
    const settings = Object.fromEntries(all.map((name) => [name, "7"]));
    const etcd = installed(0, "http", {
      version,
      flags: { flags: settings, variables: {}, file: { "config-file": "/etcd.yml" } }[style],
      environment: style === "variables" ? all.map((name) => `${variableOf(name)}=7`) : [],
    });
    const file = JSON.stringify({ ...usualFlags(0, "http"), ...settings });
    const { texts, spec } = preview([style === "file" ? withConfigFile(etcd, file) : etcd]).pasted();
    const after = hostFlags(spec, 0, { stage: finalStage(spec), trustRevision: undefined });
    const isNamed = (name: string) => named(texts, style === "variables" ? variableOf(name) : name);
    expect(all.filter((name) => (known.includes(name) ? after[name] !== "7" : !isNamed(name)))).toEqual([]);
  });
  await fc.assert(property, RUNS);
});
