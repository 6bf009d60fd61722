import { type EtcdSpec, same, trustBundleName } from "../../config";
import { trustRevision } from "../../manifests";
import { awaitOwnIssuer } from "../checks";
import { Cluster, early, markInstance, readBundle } from "../cluster";
import { withLiveBackupClaim } from "../data";
import type { KubePorts } from "../ports";
import {
  extendTrust,
  isTrustDue,
  previewTrust,
  type TrustFacts,
  type TrustOutcome,
  type TrustPreview,
  type TrustRequest,
} from "../update";
import type { DriverPorts } from "./access";
import { printWarnings } from "./plan";
import { awaitValidity } from "./validity";

/* The first half of an update on Kubernetes, after which the members trust the new CA. */

export { releaseTrustBundle as release } from "../certificates";
export { readBundle } from "../cluster";
export { isTrustDue as isDue, type TrustFacts as Facts };

export interface Request extends TrustRequest {
  /** See `identity.Facts`. */
  remakesBackupClaim?: boolean | undefined;
}

export interface Plan extends TrustPreview {
  isDue: boolean;
  facts: TrustFacts;
}

/** `last`: the facts that the first half stored when it last ran. If it is not due, it adds no step to the plan. */
export async function preview(
  ports: KubePorts,
  request: Request,
  last: Partial<TrustFacts> = {},
  ca: string | undefined = request.ca,
): Promise<Plan> {
  const { spec } = request;
  const bundle = early(readBundle({ ports, spec }));
  const found = await previewTrust(ports, await withLiveClaim(ports, request));
  const { finalCas, unfinished, isProvisional } = found;
  const expected = isProvisional ? last.expected : finalCas && trustRevision(finalCas);
  const facts = { spec, ca, present: (await bundle) !== undefined, unfinished, expected, isProvisional };
  const isDue = isTrustDue(last, facts);
  // Keep certificate lockouts: renewed Secrets are copied before the second half is checked, so it sees no change.
  const lockouts = found.lockouts?.filter(({ kind }) => kind.startsWith("certificate/"));
  return { ...found, ...(!isDue && { steps: [], notes: [], plan: [], lockouts }), isDue, facts };
}

/**
 * Like `preview`, for a driver that has just written the issuer or made the CA, or is about to. `ca`: as the driver
 * stores it, also if a preview does not know it.
 */
export async function check(
  ports: DriverPorts,
  request: Request,
  last: Partial<TrustFacts>,
  { ca, isPreview }: { ca: string | undefined; isPreview: boolean | undefined },
): Promise<Plan> {
  if (!isPreview) await awaitOwnIssuer(new Cluster(ports, request.spec));
  await awaitValidity(ports, { news: [ca], olds: [last.ca], key: "tls.ca.generation", dryRun: isPreview });
  const plan = await preview(ports, request, last, ca);
  // An update runs these steps before it checks the second half, whose warning would come too late.
  if (!isPreview) printWarnings(ports.report, { lockouts: plan.lockouts });
  return plan;
}

/** Like the facts of `preview`, for a read-only account. Its preview plans both halves in the second. */
export async function assume(
  ports: KubePorts,
  spec: EtcdSpec,
  { spec: previous, isProvisional }: Partial<TrustFacts> = {},
): Promise<Omit<TrustFacts, "spec">> {
  const present = (await readBundle({ ports, spec })) !== undefined;
  return { present, unfinished: !same(previous?.tls?.secrets, spec.tls?.secrets), isProvisional };
}

export async function run(ports: KubePorts, request: Request): Promise<TrustOutcome> {
  return extendTrust(ports, await withLiveClaim(ports, request));
}

/** See `markInstance`. */
export function mark(ports: KubePorts, spec: EtcdSpec, instance: string | undefined): Promise<string> {
  return markInstance(ports, { kind: "ConfigMap", namespace: spec.namespace, name: trustBundleName(spec) }, instance);
}

async function withLiveClaim(ports: KubePorts, request: Request): Promise<Request> {
  const { spec, previous, remakesBackupClaim } = request;
  return { ...request, previous: await withLiveBackupClaim(new Cluster(ports, spec), previous, remakesBackupClaim) };
}
