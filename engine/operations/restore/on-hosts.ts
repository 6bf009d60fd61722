import { randomUUID } from "node:crypto";
import {
  type CodedProblem,
  hostNames,
  isSnapshot,
  memberName,
  mostData,
  type RuleAndFix,
  recoveryClaimNames,
  withoutToken,
} from "../../../config";
import { closedBootstrap, PLAIN, peerScheme, stageOf, type TrialSource, writeFlags } from "../../../manifests";
import {
  FatalError,
  type HostsCluster,
  namedOrdinal,
  timeFor,
  URGENT,
  untilAnswered,
  watchingMemberProgress,
} from "../../cluster";
import { awaitDeletion, claimName, claimNames } from "../../data";
import { stopMember } from "../../members";
import { expected, type HostsPorts, type HostTrial, tolerate } from "../../ports";
import { dataRequest, requestProblem } from "../../requests";
import { forgetReplacement, requireWorkload } from "./restore-workload";
import type { RestoreTarget, Trial, TrialTask } from "./target";
import { errorOf, meetTrial, notStarted, trialClient } from "./trial";

/** The first member runs on the host that has the data. A stopped member has no unit, so a reboot does not start it. */
export const ON_HOSTS: RestoreTarget<HostsPorts> = {
  async claims({ ports, spec }, names) {
    const facts = await ports.hosts.survey();
    const there = facts.flatMap(({ hasData, copies }, ordinal) => [
      ...(hasData ? [claimName(spec, ordinal)] : []),
      ...copies,
    ]);
    return names.filter((name) => there.includes(name));
  },

  hasVolume: async (cluster, claim) => (await ON_HOSTS.claims(cluster, [claim])).length > 0,

  async membersOf({ cluster }) {
    return (await ON_HOSTS.claims(cluster, claimNames(cluster.spec))).length > 0 ? cluster.spec.replicas : 0;
  },

  /** An update may have been killed after stopping only some of the members. */
  isStopped: ({ cluster, pods, members }) => !members && pods.length < cluster.spec.replicas,

  async firstFor(cluster, goal) {
    const token = isSnapshot(goal) ? (await findSnapshot(cluster, withoutToken(goal))).host : goal;
    return token === undefined ? 0 : (namedOrdinal(cluster.spec, { token }) ?? 0);
  },

  async problems(cluster, goal, isAsked): Promise<CodedProblem[]> {
    const missing = await cluster.ports.snapshots.missingTools(["etcdutl"]);
    const fix = "Put it there, from the same release of etcd";
    if (missing.length > 0)
      return [
        {
          code: "ETCD_PREREQUISITE_MISSING",
          ...requestProblem(dataRequest(goal), { rule: `needs etcdutl, but ${missing.join(", ")}`, fix }),
        },
      ];
    const { lack } = isAsked ? await findSnapshot(cluster, withoutToken(goal)) : {};
    return lack ? [{ code: "ETCD_PREREQUISITE_MISSING", ...requestProblem(dataRequest(goal), lack) }] : [];
  },

  sourceOf: async (_, { claim }) => ({ claim }),

  givingUp: ({ spec: { hosts } }, { name }) =>
    `If its data is lost for good, discard it (on ${name}: \`systemctl stop ${hosts!.service}; mv ${hosts!.dataDir}/member ${hosts!.dataDir}/member.left.damaged\`)`,

  startTrial: startHostTrial,
  endTrial: (cluster) => endTrials(cluster, [SCRATCH]),
  dismissReaders: (cluster) => endTrials(cluster, [SCRATCH]),

  async awaitStopped(cluster, volumes) {
    const pods = await cluster.retry("the hosts to answer", () => cluster.allPods());
    const units = volumes.map(({ name }) => name).filter((name) => pods.some((pod) => pod.name === name));
    if (units.length > 0) await stopUnits(cluster, units);
  },

  startReader: (cluster, { name }) => untilAnswered(cluster, cluster.ports.snapshots.startReader(name)),

  async readerOf({ ports: { snapshots } }, { name }) {
    const exit = await snapshots.trialExit(name);
    return exit ? { exit } : { pod: snapshots.trialPod(name) };
  },

  async save(cluster, [source], saved) {
    const what = "saving the last writes";
    const saving = cluster.ports.snapshots.saveData(source!.name, cluster.spec.backup!.directory!, saved);
    await untilAnswered(cluster, saving, what).catch((error) => {
      throw new FatalError(
        "ETCD_SNAPSHOT_FAILED",
        `${what} has failed: ${expected(error, "no-answer", "other").message}`,
      );
    });
    return { saved };
  },

  async deleteClaims(cluster, names) {
    const { spec } = cluster;
    const hosts = hostNames(spec).filter((_, ordinal) => names.includes(claimName(spec, ordinal)));
    if (hosts.length > 0) {
      await stopUnits(cluster, hosts);
      await awaitDeletion({ reason: "restore", cluster, hosts });
    }
    await endTrials(cluster, [SCRATCH, ...recoveryClaimNames(spec).filter((name) => names.includes(name))]);
  },

  stop: (cluster, followers) =>
    stopUnits(
      cluster,
      hostNames(cluster.spec),
      followers.map(({ name }) => name),
    ),

  async write(cluster, { host, claim }, bump) {
    const { ports, spec } = cluster;
    const { templateAnnotations } = await cluster.retry("the hosts to answer", () => requireWorkload(cluster));
    const task = { id: randomUUID(), scheme: peerScheme(stageOf(templateAnnotations) ?? PLAIN), bump: String(bump) };
    const writing = ports.snapshots.write(host!, claim, writeFlags(spec, namedOrdinal(spec, { token: host! }), task));
    await untilAnswered(cluster, writing, "writing the data").catch((error) => {
      const { message } = expected(error, "no-answer", "other");
      throw new FatalError(
        "ETCD_RESTORE_INCOMPLETE",
        `${message}. The members stay stopped. Fix it and run the update again`,
      );
    });
  },

  async start({ cluster }, spec, first) {
    const name = memberName(spec, first);
    await cluster.retry("the first member to be prepared", async () =>
      forgetReplacement(cluster, await requireWorkload(cluster)),
    );
    await ON_HOSTS.run(cluster, 1, first);
    const look = async (): Promise<{ done: unknown } | string> => {
      const pod = (await cluster.pods()).find((each) => each.name === name);
      return pod?.ready ? { done: await cluster.members([pod]) } : (pod?.trouble ?? "it is not ready yet");
    };
    await cluster.wait("ETCD_RESTORE_INCOMPLETE", `${name} to serve the data`, look, {
      ...URGENT,
      ...watchingMemberProgress(cluster),
    });
  },

  run(cluster, members, first) {
    const { ports, spec } = cluster;
    const names = members === 1 ? [memberName(spec, first)] : hostNames(spec);
    return cluster.retry("the members to start", async () => {
      await ports.hosts.writeBootstrap(names, closedBootstrap(spec));
      await ports.hosts.start(names);
      // The update's usual repair of lost files comes after the restore, which waits for these members.
      await ports.hosts.restoreFolders(await ports.hosts.lostFolders());
    });
  },
};

async function stopUnits(cluster: HostsCluster, units: string[], ahead: string[] = []): Promise<void> {
  await cluster.wait("ETCD_NO_ANSWER", "the members to stop", () =>
    untilAnswered(cluster, stopMember(cluster, { reason: "restore", units, ahead })),
  );
}

function endTrials(cluster: HostsCluster, copies: string[]): Promise<void> {
  return cluster.retry("the test restore to end", () =>
    untilAnswered(cluster, cluster.ports.snapshots.endTrials(copies)),
  );
}

/** The name of the copy for a test restore whose result is discarded. */
const SCRATCH = "trial";

/** How many of each host's newest snapshots to list if the requested one is not found. */
const NAMED = 3;

/** The first host that has the snapshot, or why none has it. */
async function findSnapshot(
  { ports, spec }: HostsCluster,
  snapshot: string,
): Promise<{ host?: string; lack?: RuleAndFix }> {
  const directory = spec.backup?.directory;
  const all = Object.entries(directory === undefined ? {} : await ports.snapshots.list(directory));
  const [host] = all.find(([, names]) => names.includes(snapshot)) ?? [];
  if (host !== undefined) return { host };
  const newest = all.flatMap(([name, names]) =>
    names.length > 0 ? [`${names.sort().slice(-NAMED).reverse().join(", ")} on ${name}`] : [],
  );
  const others = newest.length > 0 ? `, or name another one: ${newest.join("; ")}` : "";
  return { lack: { rule: `no host has this snapshot in ${directory}`, fix: `Copy it there on one host${others}` } };
}

async function placeOf(cluster: HostsCluster, from: TrialSource): Promise<Pick<HostTrial, "host" | "from">> {
  const { ports, spec } = cluster;
  if ("snapshot" in from) {
    const { host, lack } = await findSnapshot(cluster, from.snapshot);
    if (lack) throw new FatalError("ETCD_RESTORE_FAILED", `${from.snapshot}: ${lack.rule}. ${lack.fix}`);
    return { host: host!, from: { snapshot: `${spec.backup!.directory}/${from.snapshot}` } };
  }
  const own = spec.hosts!.members[claimNames(spec).indexOf(from.claim)];
  if (own) return { host: own.name, from: undefined };
  const holder = (await ports.hosts.survey()).find(({ copies }) => copies.includes(from.claim));
  if (!holder) throw new FatalError("ETCD_RESTORE_FAILED", `no host has the copy ${from.claim} any more`);
  return { host: holder.name, from: { copy: from.claim } };
}

/** The test restore runs on the host that has the data. */
async function startHostTrial(cluster: HostsCluster, { from, into = SCRATCH }: TrialTask): Promise<Trial> {
  const { ports, spec } = cluster;
  const { host, ...source } = await cluster.retry("the data to be found", () => placeOf(cluster, from));
  const client = await trialClient(cluster);
  const restoring = ports.snapshots.startTrial({ host, ...source, into, clientCa: client.ca });
  const rejection = await untilAnswered(cluster, restoring, "the test restore");
  if (rejection) throw errorOf({ container: "restore", ...rejection }, spec);
  const process = { pod: ports.snapshots.trialPod(host), uid: randomUUID() };
  const look = async (): Promise<{ done: Trial } | string> => {
    // This also renews the Lease.
    const exit = await ports.snapshots.trialExit(host);
    if (exit) throw errorOf({ container: "etcd", ...exit }, spec);
    const trial = await meetTrial(cluster, process, client).catch(tolerate("no-answer"));
    return trial ? { done: { ...trial, host } } : notStarted();
  };
  const work = async () => ({ doing: "the test restore is reading its database", longestMs: timeFor(mostData(spec)) });
  return cluster.wait("ETCD_RESTORE_FAILED", "the test restore", look, { work });
}
