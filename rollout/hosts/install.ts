import type { EtcdSpec } from "../../config";
import {
  BRIDGE,
  closedBootstrap,
  finalStage,
  openBootstrap,
  PLAIN,
  type Stage,
  stageOf,
  TRUST_REVISION,
} from "../../manifests";
import { type Cluster, observe, type PlanStep } from "../cluster";
import type { HostFacts, HostsPort } from "../ports";
import { renderStage } from "../walk";
import type { Standing } from "./standing";

/** What the first service file of a member is made from. */
export interface Equipment {
  owner: string;
  /** The spec with which the other members run. */
  running: EtcdSpec;
  /** Writes the certificates and CAs of the config to all hosts. Returns the revision of the trust bundle. */
  writeTls(): Promise<string | undefined>;
}

function toInstall({ start, facts }: Standing): HostFacts[] {
  return start === "continue" ? facts.filter(({ isInstalled, isForeign }) => !isInstalled && !isForeign) : facts;
}

export function installPlan(standing: Standing): PlanStep[] {
  return toInstall(standing).map(({ name, hasData }) => ({
    kind: "install",
    member: name,
    effect: standing.discards && !hasData ? "replace-data" : "none",
    text: `install the member ${name}${hasData ? ", with the data that it has kept" : ""}`,
  }));
}

/** Starts the members of `installPlan`, and does not wait for them. */
export async function installMembers(
  cluster: Cluster,
  hosts: HostsPort,
  standing: Standing,
  equipment: Equipment,
): Promise<void> {
  if (standing.start !== "continue") return installAll(cluster, hosts, standing, equipment);
  const missing = toInstall(standing);
  if (missing.some(({ hasTemplate }) => !hasTemplate)) await spreadTemplate(cluster, equipment);
  await hosts.start(missing.map(({ name }) => name));
}

/** A host that has lost its files starts like the others, also in the middle of a change of TLS. */
async function spreadTemplate(cluster: Cluster, { owner, running: spec }: Equipment): Promise<void> {
  const { workload, liveTls: tls } = await observe(cluster);
  const { templateAnnotations } = workload!;
  const rendering = { spec, owner, tls, trustRevision: templateAnnotations[TRUST_REVISION] };
  await cluster.ports.kube.apply(renderStage(rendering, stageOf(templateAnnotations) ?? PLAIN, true));
}

async function installAll(
  { ports, spec }: Cluster,
  hosts: HostsPort,
  { start, facts }: Standing,
  { owner, writeTls }: Equipment,
): Promise<void> {
  const names = (some: HostFacts[]): string[] => some.map(({ name }) => name);
  const final = finalStage(spec);
  await hosts.retire(names(facts.filter(({ isInstalled, kept }) => isInstalled || kept)));
  const rendering = { spec, owner, tls: spec.tls, trustRevision: await writeTls() };
  await hosts.writeBootstrap(names(facts), start === "found" ? openBootstrap(spec, final.peer) : closedBootstrap(spec));
  const startOn = async (stage: Stage, some: HostFacts[]): Promise<void> => {
    if (some.length === 0) return;
    await ports.kube.apply(renderStage(rendering, stage, false));
    if (start === "found") await hosts.forgetKept(names(facts.filter(({ kept }) => kept)));
    await hosts.start(names(some));
  };
  // The others know such a member by an http URL. The update then adds TLS as usual.
  const bridged = start === "revive" && spec.tls ? facts.filter(({ kept }) => kept?.scheme === "http") : [];
  await startOn(
    final,
    facts.filter((host) => !bridged.includes(host)),
  );
  await startOn(BRIDGE, bridged);
}
