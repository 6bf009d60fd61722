import { randomUUID } from "node:crypto";
import { type CodedProblem, isSnapshot, memberName, recoveryClaimNames, withoutToken } from "../../../config";
import { closedBootstrap, PLAIN, peerScheme, stageOf, writeFlags } from "../../../manifests";
import {
  FatalError,
  followingMembers,
  type HostsCluster,
  namedOrdinal,
  untilAnswered,
  writeReplacement,
} from "../../cluster";
import { claimName, claimNames } from "../../data";
import { expected, type HostsPorts } from "../../ports";
import { dataRequest, requestProblem } from "../../requests";
import { findSnapshot, SCRATCH, startHostTrial } from "./host-trial";
import { demandWorkload } from "./restore-workload";
import type { Site } from "./site";

/** The first member is that of the host with the data. A member that is stopped has no service, so no reboot starts it. */
export const ON_HOSTS: Site<HostsPorts> = {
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

  /** An update may have been killed when it had stopped only some. */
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
    `If its data is lost for good, discard it (on ${name}: systemctl stop ${hosts!.service}; mv ${hosts!.dataDir}/member ${hosts!.dataDir}/member.left.damaged)`,

  startTrial: startHostTrial,
  endTrial: (cluster) => endTrials(cluster, [SCRATCH]),

  async deleteClaims(cluster, names) {
    const { ports, spec } = cluster;
    const hosts = spec.hosts!.members.filter((_, ordinal) => names.includes(claimName(spec, ordinal)));
    await cluster.retry("the data to be deleted", () => ports.hosts.wipe(hosts.map(({ name }) => name)));
    await endTrials(cluster, [SCRATCH, ...recoveryClaimNames(spec).filter((name) => names.includes(name))]);
  },

  stop: (cluster) =>
    cluster.retry("the members to stop", () => untilAnswered(cluster, cluster.ports.hosts.retire(namesOf(cluster)))),

  async write(cluster, { host, claim }, bump) {
    const { ports, spec } = cluster;
    const { templateAnnotations } = await cluster.retry("the hosts to answer", () => demandWorkload(cluster));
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
    // A replacement that was interrupted would go on.
    await cluster.retry("the first member to be prepared", async () =>
      writeReplacement(cluster.ports, await demandWorkload(cluster), {}),
    );
    await ON_HOSTS.run(cluster, 1, first);
    const look = async (): Promise<{ done: unknown } | string> => {
      const pod = (await cluster.pods()).find((each) => each.name === name);
      return pod?.ready ? { done: await cluster.members([pod]) } : (pod?.trouble ?? "it is not ready yet");
    };
    await cluster.wait("ETCD_RESTORE_INCOMPLETE", `${name} to serve the data`, look, followingMembers(cluster));
  },

  run(cluster, members, first) {
    const { ports, spec } = cluster;
    const names = members === 1 ? [memberName(spec, first)] : namesOf(cluster);
    return cluster.retry("the members to start", async () => {
      await ports.hosts.writeBootstrap(names, closedBootstrap(spec));
      await ports.hosts.start(names);
      // The update mends lost files only after the restore, which waits for these members.
      await ports.hosts.restoreFolders(await ports.hosts.lostFolders());
    });
  },
};

function namesOf({ spec }: HostsCluster): string[] {
  return spec.hosts!.members.map(({ name }) => name);
}

function endTrials(cluster: HostsCluster, copies: string[]): Promise<void> {
  return cluster.retry("the test restore to end", () =>
    untilAnswered(cluster, cluster.ports.snapshots.endTrials(copies)),
  );
}
