import { type CodedProblem, codedProblem, type EtcdSpec } from "../../config";
import { backupFiles, backupUnits, type HostFile } from "../../manifests";
import type { Action } from "../action";
import { type HostsCluster, untilAnswered } from "../cluster";
import type { PlanStep } from "../plan";
import type { HostFacts } from "../ports";
import type { HostsWork } from "./actions";

/** Installs, changes or removes the timer that takes snapshots. */
export const schedule: Action<HostsWork> = {
  sharesReads: true,
  keepsState: true,
  readOnly: "skip",

  plan: async (_, { cluster, presence: { facts } }) => ({
    steps: stepsFor(cluster.spec, outdatedHosts(cluster, facts)),
    warnings: cluster.spec.backup && facts.flatMap((host) => failureOf(cluster.spec, host)),
    kind: "none",
  }),

  async run({ journal }, { cluster }) {
    const { ports, spec } = cluster;
    const facts = await cluster.retry("the hosts to answer", () => ports.hosts.survey());
    const names = outdatedHosts(cluster, facts);
    const install = (name: string): Promise<void> => ports.snapshots.schedule(name, filesOn(cluster, name));
    if (names.length > 0)
      await cluster.retry("the timers to be set", () => untilAnswered(cluster, Promise.all(names.map(install))));
    for (const step of stepsFor(spec, names)) journal.note(step, "UpdateDatabase");
  },
};

export async function toolProblems({ ports, spec }: HostsCluster): Promise<CodedProblem[]> {
  const missing = spec.backup ? await ports.snapshots.missingTools(["etcdctl", "etcdutl"]) : [];
  const rule = `needs etcdctl and etcdutl, but ${missing.join(", ")}`;
  return missing.length > 0
    ? [
        codedProblem(
          "ETCD_PREREQUISITE_MISSING",
          "backup",
          undefined,
          rule,
          "Put them there, from the same release of etcd",
        ),
      ]
    : [];
}

function filesOn({ spec, ports }: HostsCluster, host: string): HostFile[] {
  const ordinal = spec.hosts!.members.findIndex(({ name }) => name === host);
  return spec.backup ? backupFiles(spec, spec.backup, ordinal, ports.root?.password) : [];
}

function outdatedHosts(cluster: HostsCluster, facts: HostFacts[]): string[] {
  const isCurrent = ({ name, schedule: { files, isActive } }: HostFacts): boolean =>
    files ===
      filesOn(cluster, name)
        .map(({ content }) => content)
        .join("") &&
    (isActive || !cluster.spec.backup);
  return facts.filter((host) => !isCurrent(host)).map(({ name }) => name);
}

function stepsFor({ backup }: EtcdSpec, names: string[]): PlanStep[] {
  return names.length > 0 ? [{ kind: backup ? "set-timer" : "remove-timer", hosts: names }] : [];
}

function failureOf({ hosts }: EtcdSpec, { name, schedule: { failure } }: HostFacts): string[] {
  if (failure === undefined) return [];
  return [
    `${name}: its last snapshot has failed (${failure.slice(0, 300)}). See \`journalctl -u ${backupUnits(hosts!).service}\` there`,
  ];
}
