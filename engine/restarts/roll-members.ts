import { type EtcdSpec, keepingPeerService, peerUrl } from "../../config";
import { PLAIN, type Stage, stageOf, TEMPLATE_HASH } from "../../manifests";
import { type Journal, type Observation, unshared, votersOf } from "../cluster";
import { guardBootstrap } from "../data";
import { awaitNames, DialLog } from "../members";
import type { RollingRestart } from "../plan";
import type { Member } from "../ports";
import { afterRestarts } from "./after-restarts";
import { type MemberState, memberStates, statesToRestart } from "./member-states";
import { RestartObserver } from "./observer";
import { NO_PLAN, type Plan, planRollout } from "./plan";
import { hashOf, type Rendering, renderStage } from "./render";
import { Rollback } from "./rollback";
import { RollingRestarter } from "./rolling-restart";
import { refuseVersion } from "./version-steps";

/** Plans the rolling restarts from the observed state to the `target` stage of a rendering. */
export function planRestarts(
  observation: Observation,
  rendering: Rendering,
  target: Stage,
  reason?: RollingRestart["reason"],
): Plan {
  const { workload, leader } = observation;
  if (!workload) return NO_PLAN;
  const { spec } = rendering;
  const templateHash = workload.templateAnnotations[TEMPLATE_HASH];
  return planRollout({
    replicas: spec.replicas,
    voters: votersOf(observation),
    target,
    members: statesToRestart(spec, observation, observation.mustRestart),
    templateStage: stageOf(workload.templateAnnotations) ?? PLAIN,
    ...(templateHash && { templateHash }),
    hashOf: (stage) => hashOf(rendering, stage),
    ...(leader && { leader }),
    peerUrl: (ordinal, scheme) => peerUrl(spec, ordinal, scheme),
    reason,
  });
}

/**
 * Runs a plan. `final` says that its last template is the one that Pulumi also applies. Otherwise another plan follows.
 */
export async function rollMembers(
  observation: Observation,
  rendering: Rendering,
  plan: Plan,
  journal: Journal,
  final: boolean,
  previous?: EtcdSpec,
): Promise<void> {
  const { cluster } = observation;
  if (plan.rollingRestarts.length > 0) cluster.prefetchCredentials();
  await refuseVersion(observation, plan);
  const [observer, dials] = [new RestartObserver(cluster, observation), new DialLog(cluster)];
  // An earlier update may have ended a moment ago, with every member on both schemes.
  let servesBoth = memberStates(rendering.spec, observation).every(({ stage }) => stage.client === "bridge");
  for (const planned of plan.rollingRestarts) {
    const { to } = planned.rolling;
    const manifest = renderStage(rendering, to, planned.intermediate || !final);
    await guardBootstrap(cluster, to.peer);
    await unshared(cluster.ports, async () => {
      // Wait for DNS, or clients behind a DNS cache would never get to see all members accept both schemes.
      if (servesBoth && to.client !== "bridge") await awaitNames(cluster, dials);
      const rollback = new Rollback(
        cluster,
        manifest,
        { rendering, previous, workload: observation.workload },
        journal,
      );
      const restarter = new RollingRestarter(cluster, planned, manifest, journal, rollback, observer, dials);
      await restarter.run().catch(async (error) => {
        throw await rollback.after(error);
      });
    });
    servesBoth = to.client === "bridge";
  }
}

/** Predicts the observation after a plan has run, as far as later plans need it. */
export function afterPlan(
  observation: Observation,
  { rollingRestarts, members, leader }: Plan,
  rendering: Rendering,
): Observation {
  const last = rollingRestarts.at(-1);
  if (!last) return observation;
  const template = {
    hash: members?.[0]?.templateHash ?? "",
    stage: last.rolling.to,
    trustRevision: rendering.trustRevision,
  };
  const { workload, ...others } = afterRestarts(observation, template);
  const { replicas } = rendering.spec;
  const planned = (name: string): MemberState | undefined => members?.find((member) => member.name === name);
  const registered = (member: Member): Member => {
    const state = planned(member.name);
    if (!state?.peerUrls) return member;
    return { ...member, peerUrls: keepingPeerService(rendering.spec, state.ordinal, member.peerUrls, state.peerUrls) };
  };
  return {
    ...others,
    pods: others.pods.map((pod) => ({ ...pod, createdAt: planned(pod.name)?.createdAt })),
    // The rolling restart has applied the whole workload.
    ...(workload && { workload: { ...workload, replicas } }),
    ...(observation.size && { size: { ...observation.size, pods: replicas } }),
    ...(rendering.tls && { liveTls: rendering.tls }),
    ...(observation.members && { members: observation.members.map(registered) }),
    ...(leader && { leader }),
  };
}
