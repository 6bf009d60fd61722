import { chosenFlags } from "../../../config";
import { bytes, type KubeCluster, oldWorkload, quotaOf } from "../../cluster";

interface Container {
  command?: string[];
  args?: string[];
  env?: { name: string; value?: string; valueFrom?: { configMapKeyRef?: { name: string; key: string } } }[];
  envFrom?: { prefix?: string; configMapRef?: { name: string } }[];
}

/** Notes on what keeps the old members from running full, if the config lacks it. */
export async function oldSettingsNotes(cluster: KubeCluster): Promise<string[]> {
  const { spec, ports } = cluster;
  const old = await oldWorkload(ports.kube, spec);
  const { template } = (old?.object.spec ?? {}) as { template?: { spec: { containers: Container[] } } };
  const setting = async (flag: string): Promise<string | undefined> => {
    const values = await Promise.all((template?.spec.containers ?? []).map((each) => flagOf(cluster, each, flag)));
    return values.find((value) => value !== undefined);
  };
  const members = `the members of StatefulSet ${spec.migrate!.statefulSet}`;
  const notes: string[] = [];
  const extraArgs = { "quota-backend-bytes": (await setting("quota-backend-bytes")) ?? "0" };
  const quota = quotaOf({ ...spec, settings: {}, extraArgs });
  if (quota > quotaOf(spec))
    notes.push(
      `${members} have ${Number.isFinite(quota) ? `a quota of ${bytes(quota)}` : "no quota"}, and the new ones ${bytes(quotaOf(spec))}: the smaller one counts for all. To keep theirs, set etcd:settings.quota`,
    );
  const retention = await setting("auto-compaction-retention");
  if (compacts(retention) && !compacts(chosenFlags(spec)["auto-compaction-retention"]))
    notes.push(
      `${members} compact their history (mode ${(await setting("auto-compaction-mode")) ?? "periodic"}, retention ${retention}), and the new ones do not: it grows without limit once a new member leads. To keep that, set etcd:settings.autoCompaction`,
    );
  return notes;
}

function compacts(retention = ""): boolean {
  return !/^(0+[a-z]*)?$/.test(retention);
}

/** From the command, also inside a script, or from the flag's variable. */
async function flagOf(cluster: KubeCluster, container: Container, flag: string): Promise<string | undefined> {
  const line = [...(container.command ?? []), ...(container.args ?? [])].join(" ");
  const given = new RegExp(`-${flag}[= ]["']?([^\\s"']+)`).exec(line)?.[1];
  if (given === undefined) return variableOf(cluster, container, `ETCD_${flag.toUpperCase().replaceAll("-", "_")}`);
  const variable = /^\$[({]?(\w+)/.exec(given)?.[1];
  return variable === undefined ? given : variableOf(cluster, container, variable);
}

async function variableOf(
  { ports, spec }: KubeCluster,
  container: Container,
  name: string,
): Promise<string | undefined> {
  const read = async (map: string, key: string): Promise<string | undefined> =>
    (await ports.kube.configMapData(spec.namespace, map))?.[key];
  const own = container.env?.find((each) => each.name === name);
  const ref = own?.valueFrom?.configMapKeyRef;
  if (own) return ref ? read(ref.name, ref.key) : own.value;
  let value: string | undefined;
  for (const { prefix = "", configMapRef } of container.envFrom ?? [])
    if (configMapRef && name.startsWith(prefix))
      value = (await read(configMapRef.name, name.slice(prefix.length))) ?? value;
  return value;
}
