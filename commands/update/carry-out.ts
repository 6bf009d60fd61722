import { bundleCopyName, type EtcdSpec, maintainsUsers } from "../../config";
import { outputsOf } from "../../construct/objects";
import {
  awaitOwnIssuer,
  Cluster,
  closeBootstrap,
  copyGiven,
  extendTrust,
  guardBootstrap,
  type KubeCluster,
  markVolumes,
  reconcilePeerServices,
  releaseIssuedSecret,
  releaseTrustBundle,
  runRollout,
  settleAccounts,
  settledWorkload,
  type UpdateRecord,
  verifyMembership,
} from "../../engine";
import { finalStage, renderCertificates } from "../../manifests";
import { GITOPS } from "./gitops-port";
import { previewFirstHalf, previewSecondHalf } from "./halves";
import { finalObjects, supportingObjects } from "./objects";
import type { Pipeline } from "./pipeline";
import { type Plan, secretsOf } from "./plan";
import { type UpdatePorts, viewOf } from "./ports";

/**
 * Runs the engine in the same order as the resources of a Pulumi program. As with Pulumi, each half is previewed right
 * before it runs, because only previews run the checks. `plan`: absent if the cluster may have changed since it was
 * made.
 */
export async function carryOut(
  ports: UpdatePorts,
  spec: EtcdSpec,
  pipeline: Pipeline,
  plan: Plan | undefined,
): Promise<void> {
  const cluster = new Cluster(ports, spec);
  const { finished: previous, passwords } = pipeline.record;
  const possible = [...secretsOf(previous), ...(pipeline.record.secrets ?? []), ...secretsOf(spec)];
  const secretsInUse = [...new Map(possible.map((each) => [each.secretName, each])).values()];
  await pipeline.note({ isRunning: true, secrets: secretsInUse });
  await pipeline.put(supportingObjects(spec), "update the objects that the members need");
  const isCurrent = (): boolean => pipeline.applies === 0;
  const firstRecord = spec.tls && (await runFirstHalf(cluster, pipeline, isCurrent() ? plan?.first : undefined));
  const settled = spec.tls && pipeline.record.trust?.settled;
  const { request, operation, tokens, holdsServer } =
    (isCurrent() && !firstRecord && plan?.second) ||
    (await previewSecondHalf(viewOf(ports), spec, pipeline.record, settled));
  await runRollout(ports, { ...request, planned: operation, tokens, firstRecord }, previous);
  await verify(cluster, previous);
  const secrets = maintainsUsers(spec)
    ? await settleAccounts(ports, spec, { spec: previous, secrets: passwords })
    : undefined;
  const workload = await cluster.despiteOutage(() => settledWorkload(new Cluster(viewOf(ports), spec), request));
  await pipeline.finish(finalObjects(spec, pipeline.objects, workload), outputsOf(spec));
  await releaseUnused(cluster, secretsInUse);
  await pipeline.note({
    finished: spec,
    isRunning: undefined,
    secrets: undefined,
    pausedFrom: holdsServer && (request.formerTls ?? spec.tls),
    leaves: request.leaves,
    passwords: secrets,
    ...(!spec.tls && { trust: undefined }),
  });
}

/** Makes members trust the new CA before any certificate is requested from it. Returns a record of the steps, if any. */
async function runFirstHalf(
  cluster: Cluster<UpdatePorts>,
  pipeline: Pipeline,
  planned: Plan["first"],
): Promise<UpdateRecord | undefined> {
  const { ports, spec } = cluster;
  await awaitOwnIssuer(cluster);
  const { isDue, facts, staleTokens } = planned ?? (await previewFirstHalf(viewOf(ports), spec, pipeline.record));
  const request = { spec, owner: GITOPS, previous: pipeline.record.finished, staleTokens };
  const outcome = isDue ? await extendTrust(ports, request) : undefined;
  if (outcome) await pipeline.note({ trust: { ...facts, settled: outcome.settled } });
  if (spec.tls?.secrets) for (const { alias } of spec.tls.certificates) await copyGiven(cluster, alias);
  else await pipeline.put(renderCertificates(spec), "update the Certificates");
  return outcome;
}

async function verify(cluster: KubeCluster, previous: EtcdSpec): Promise<void> {
  await guardBootstrap(cluster, finalStage(cluster.spec).peer);
  const { members } = await verifyMembership(cluster);
  await closeBootstrap(cluster);
  await markVolumes(cluster);
  if (await reconcilePeerServices(cluster, members, previous, undefined)) await verifyMembership(cluster, false);
}

/** Deletes unused Secrets, each only if it is ours, its Certificate is gone, and no member mounts it. */
async function releaseUnused(cluster: KubeCluster, earlier: ReturnType<typeof secretsOf>): Promise<void> {
  const { ports, spec } = cluster;
  const kept = secretsOf(spec).map(({ secretName }) => secretName);
  for (const secret of earlier.filter(({ secretName }) => !kept.includes(secretName)))
    await releaseIssuedSecret(ports, secret);
  if (!spec.tls && (await cluster.get("v1", "ConfigMap", bundleCopyName(spec))))
    await releaseTrustBundle(ports, spec, undefined);
}
