import { bundleCopyName, maintainsUsers } from "../../config";
import type { KubeObject } from "../../manifests";
import { type CertificateSecret, releaseIssuedSecret, releaseTrustBundle, secretsOf } from "../certificates";
import { awaitOwnIssuer } from "../checks";
import { Cluster, type KubeCluster, type UpdateRecord } from "../cluster";
import { copyGiven } from "../sources";
import {
  clearBlank,
  findRebuild,
  noteWaitingClients,
  restartWaitingClients,
  runRollout,
  settledWorkload,
  withoutWorkload,
} from "../update";
import { settleAccounts } from "../users";
import { type DriverPorts, viewOf } from "./access";
import { type Finish, finishUpdate } from "./finish";
import * as firstHalf from "./first-half";
import { previewSecondHalf, type UpdatePlan } from "./preview";
import { type AskedUpdate, lastCasOf, previousOf, rebuilding, type UpdateState, type WholeRequest } from "./state";

/** Does what Pulumi does around the engine: keeps the state, and applies the objects that the engine does not write. */
export interface Applier {
  readonly state: UpdateState;
  /** Whether it has changed an object, so that an earlier plan may be out of date. */
  readonly hasApplied: boolean;
  note(change: Partial<UpdateState>): Promise<void>;
  /** What the members and their certificates need: Services, policies and the cluster's own issuer. */
  applySupporting(): Promise<void>;
  applyCertificates(): Promise<void>;
  /** Replaces all objects with those of the spec. */
  applyFinal(workload: KubeObject): Promise<void>;
}

/**
 * Runs a whole update, in the order of the resources of a Pulumi program. As there, each half is previewed right before
 * it runs, because only previews run the checks. `plan`: absent if the cluster may have changed since it was made.
 */
export async function runUpdate(
  given: DriverPorts,
  asked: AskedUpdate,
  applier: Applier,
  plan: UpdatePlan | undefined,
): Promise<Finish> {
  const { spec } = asked;
  const { finished, passwords } = applier.state;
  const found = new Cluster(given, spec);
  const rebuild = await found.despiteOutage(() => findRebuild(found, { ...asked, state: applier.state }, () => found));
  const possible = [...secretsOf(finished), ...(applier.state.secrets ?? []), ...secretsOf(spec)];
  const secretsInUse = [...new Map(possible.map((each) => [each.secretName, each])).values()];
  const blank = rebuild?.claims.map(({ metadata }) => metadata.uid!);
  await applier.note({ isRunning: true, secrets: secretsInUse, blank, lastCas: lastCasOf(applier.state) });
  if (rebuild) await noteWaitingClients(found).then(() => clearBlank(found, rebuild));
  await applier.applySupporting();
  const ports = rebuild ? withoutWorkload(given, rebuild) : given;
  const cluster = new Cluster(ports, spec);
  const whole = (): WholeRequest => rebuilding({ ...asked, state: applier.state }, rebuild);
  const previous = previousOf(whole());
  const current = (): UpdatePlan | undefined => (applier.hasApplied || rebuild ? undefined : plan);
  const { firstRecord, isRepair } = spec.tls ? await runFirstHalf(ports, whole(), applier, current()?.first) : {};
  const { request, operation, tokens, holdsServer } =
    (!firstRecord && current()?.second) || (await previewSecondHalf(viewOf(ports), { ...whole(), isRepair }, true));
  const { steps } = await runRollout(ports, { ...request, planned: operation, tokens, firstRecord }, previous);
  const workload = (): Promise<KubeObject> =>
    cluster.despiteOutage(() => settledWorkload(new Cluster(viewOf(ports), spec), request));
  // As in a Pulumi program, the workload of a new cluster follows the second half.
  if (!previous) await ports.kube.apply(await workload());
  const finish = await finishUpdate(cluster, { previous, hadSteps: steps.length > 0, hasPipeline: true });
  const secrets = maintainsUsers(spec)
    ? await settleAccounts(ports, spec, { spec: previous, secrets: passwords })
    : undefined;
  if (rebuild) await restartWaitingClients(cluster);
  await applier.applyFinal(await workload());
  await releaseUnused(cluster, secretsInUse);
  await applier.note({
    finished: spec,
    isRunning: undefined,
    secrets: undefined,
    blank: undefined,
    lastCas: undefined,
    pausedFrom: holdsServer && (request.formerTls ?? spec.tls),
    leaves: request.leaves,
    passwords: secrets,
    ...(!spec.tls && { trust: undefined }),
  });
  return finish;
}

/** Makes members trust the new CA before any certificate is requested from it. Returns a record of the steps, if any. */
async function runFirstHalf(
  ports: DriverPorts,
  whole: WholeRequest,
  applier: Applier,
  planned: firstHalf.Plan | undefined,
): Promise<{ firstRecord?: UpdateRecord | undefined; isRepair?: true | undefined }> {
  const { spec, owner } = whole;
  const cluster = new Cluster(ports, spec);
  await awaitOwnIssuer(cluster);
  const request = { spec, owner, previous: previousOf(whole), passwords: whole.state.passwords };
  const { isDue, facts, staleTokens, isRepair } =
    planned ?? (await firstHalf.preview(viewOf(ports), request, applier.state.trust));
  const outcome = isDue ? await firstHalf.run(ports, { ...request, staleTokens }) : undefined;
  if (outcome) await applier.note({ trust: { ...facts, settled: outcome.finalCas } });
  if (spec.tls?.secrets) for (const { alias } of spec.tls.certificates) await copyGiven(cluster, alias);
  else await applier.applyCertificates();
  return { firstRecord: outcome, isRepair };
}

/** Deletes unused Secrets, each only if it is ours, its Certificate is gone, and no member mounts it. */
async function releaseUnused(cluster: KubeCluster, earlier: CertificateSecret[]): Promise<void> {
  const { ports, spec } = cluster;
  const kept = secretsOf(spec).map(({ secretName }) => secretName);
  for (const secret of earlier.filter(({ secretName }) => !kept.includes(secretName)))
    await releaseIssuedSecret(ports, secret);
  if (!spec.tls && (await cluster.get("v1", "ConfigMap", bundleCopyName(spec))))
    await releaseTrustBundle(ports, spec, undefined);
}
