import type { EtcdSpec } from "../../config";
import {
  BRIDGE,
  closedBootstrap,
  finalStage,
  type MemberTls,
  openBootstrap,
  PLAIN,
  type Stage,
  stageOf,
  TRUST_REVISION,
} from "../../manifests";
import { type Cluster, type HostsCluster, observe } from "../cluster";
import { awaitDeletion } from "../data";
import { stopMember } from "../members";
import type { PlanStep } from "../plan";
import type { HostFacts, HostsPort } from "../ports";
import { renderStage } from "../restarts";
import type { ClusterPresence } from "./presence";

/** The inputs for a member's first unit file. */
export interface Provisioning {
  owner: string;
  /** The spec with which the other members run. */
  running: EtcdSpec;
  /** The TLS settings of members that start together. */
  tls: MemberTls | undefined;
  /** Writes the certificates and CAs of the config to all hosts. Returns the revision of the trust bundle. */
  writeTls(): Promise<string | undefined>;
}

function toInstall({ start, facts }: ClusterPresence): HostFacts[] {
  return start === "continue" ? facts.filter(({ isInstalled, isForeign }) => !isInstalled && !isForeign) : facts;
}

/** Whether a new cluster replaces one whose disks could come back. */
function isSuccessor({ start, discards, facts }: ClusterPresence): boolean {
  return start === "bootstrap" && (discards || facts.some(({ kept }) => kept));
}

export function installPlan(presence: ClusterPresence): PlanStep[] {
  const { start, discards, startsOver } = presence;
  const mayRestart = (start !== "bootstrap" || isSuccessor(presence)) && { mayRestart: true as const };
  const installs = toInstall(presence).map(
    ({ name, hasData }): PlanStep => ({
      kind: "install",
      member: name,
      hasData: hasData && !startsOver,
      ...mayRestart,
    }),
  );
  if (startsOver) return [{ kind: "start-over", stops: true }, ...installs];
  return start === "bootstrap" && discards ? [{ kind: "discard" }, ...installs] : installs;
}

/** Starts the members of `installPlan`, and does not wait for them. */
export async function installMembers(
  cluster: HostsCluster,
  hosts: HostsPort,
  presence: ClusterPresence,
  provisioning: Provisioning,
): Promise<void> {
  if (presence.start !== "continue") return installAll(cluster, hosts, presence, provisioning);
  const missing = toInstall(presence);
  if (missing.some(({ hasTemplate }) => !hasTemplate)) await spreadTemplate(cluster, provisioning);
  await hosts.start(missing.map(({ name }) => name));
}

/** A host that has lost its files starts with the same template as the others, even during a TLS change. */
async function spreadTemplate(cluster: Cluster, { owner, running }: Provisioning): Promise<void> {
  // This update may have added hosts already.
  const { replicas, hosts } = cluster.spec;
  const spec = { ...running, replicas, hosts: { ...running.hosts!, members: hosts!.members } };
  const { workload, liveTls: tls } = await observe(cluster);
  const { templateAnnotations } = workload!;
  const rendering = { spec, owner, tls, trustRevision: templateAnnotations[TRUST_REVISION] };
  await cluster.platform.members.setTemplate(renderStage(rendering, stageOf(templateAnnotations) ?? PLAIN, true));
}

async function installAll(
  cluster: HostsCluster,
  hosts: HostsPort,
  presence: ClusterPresence,
  { owner, tls, writeTls }: Provisioning,
): Promise<void> {
  const { ports, platform, spec } = cluster;
  const { start, facts } = presence;
  const names = (some: HostFacts[]): string[] => some.map(({ name }) => name);
  const final = finalStage(spec);
  const units = names(facts.filter(({ isInstalled, kept }) => isInstalled || kept));
  await stopMember(cluster, { reason: presence.discards ? "discard" : "never-formed", units });
  if (presence.startsOver) await awaitDeletion({ reason: "set-aside", cluster, hosts: names(facts) });
  // etcd derives its IDs from the cluster token, which contains the namespace. With the same IDs, a member on an old disk
  // could tell a new member that it was removed. The update later restarts the members with the usual token, which they
  // ignore by then.
  const first = isSuccessor(presence)
    ? { ...spec, namespace: `${spec.namespace}-${Math.round(ports.clock.now())}` }
    : spec;
  const rendering = { spec: first, owner, tls, trustRevision: await writeTls() };
  await hosts.writeBootstrap(
    names(facts),
    start === "bootstrap" ? openBootstrap(spec, final.peer) : closedBootstrap(spec),
  );
  const startOn = async (stage: Stage, some: HostFacts[]): Promise<void> => {
    if (some.length === 0) return;
    await platform.members.setTemplate(renderStage(rendering, stage, false));
    if (start === "bootstrap") await hosts.forgetKept(names(facts.filter(({ kept }) => kept)));
    await hosts.start(names(some));
  };
  // The other members know such a member by an http URL, so it starts on the bridge stage. The update then adds TLS as
  // usual.
  const bridged = start === "revive" && spec.tls ? facts.filter(({ kept }) => kept?.scheme === "http") : [];
  await startOn(
    final,
    facts.filter((host) => !bridged.includes(host)),
  );
  await startOn(BRIDGE, bridged);
}
