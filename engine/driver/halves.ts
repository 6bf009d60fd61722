import { same } from "../../config";
import { fingerprint, trustRevision } from "../../manifests";
import { differs } from "../certificates";
import { Cluster, early, type KubeCluster, readBundle } from "../cluster";
import type { KubePorts } from "../ports";
import { wantedCopy } from "../sources";
import {
  idleFindings,
  isTrustDue,
  type Preview,
  previewReadOnly,
  previewRollout,
  previewTrust,
  type RolloutRequest,
  type TrustFacts,
  type TrustPreview,
  type TrustRequest,
} from "../update";
import { previousOf, type WholeRequest } from "./state";

/* The previews of the two halves of an update. */

export interface FirstHalf extends TrustPreview {
  isDue: boolean;
  facts: TrustFacts;
}

/** `last`: the facts that the first half stored when it last ran. If it is not due, it adds no step to the plan. */
export async function previewFirstHalf(
  ports: KubePorts,
  request: TrustRequest,
  last: Partial<TrustFacts> = {},
  ca: string | undefined = request.ca,
): Promise<FirstHalf> {
  const { spec } = request;
  const bundle = early(readBundle({ ports, spec }));
  const found = await previewTrust(ports, request);
  const { finalCas, unfinished, isProvisional } = found;
  const expected = isProvisional ? last.expected : finalCas && trustRevision(finalCas);
  const facts = { spec, ca, present: (await bundle) !== undefined, unfinished, expected, isProvisional };
  const isDue = isTrustDue(last, facts);
  return { ...found, ...(!isDue && { ...idleFindings(found), plan: [] }), isDue, facts };
}

/** Like the facts of `previewFirstHalf`, for a read-only account. Its preview plans both halves in the second. */
export async function assumedTrust(
  { ports, spec }: KubeCluster,
  { spec: previous, isProvisional }: Partial<TrustFacts> = {},
): Promise<Omit<TrustFacts, "spec">> {
  const present = (await readBundle({ ports, spec })) !== undefined;
  return { present, unfinished: !same(previous?.tls?.secrets, spec.tls?.secrets), isProvisional };
}

export interface SecondHalf extends Preview {
  request: RolloutRequest;
}

/** `hasFinalCas`: whether the state has the trust bundle at the end of this update. */
export async function previewSecondHalf(
  ports: KubePorts,
  whole: WholeRequest,
  hasFinalCas: boolean,
  isReadOnly = false,
): Promise<SecondHalf> {
  const { spec, owner, state } = whole;
  const { finished, pausedFrom } = state;
  const finalCas = hasFinalCas ? spec.tls && state.trust?.settled : undefined;
  const leaves = isReadOnly ? state.leaves : await givenLeaves(new Cluster(ports, spec));
  const renewed = leaves !== undefined && !same(state.leaves, leaves);
  const request = {
    spec,
    owner,
    isRebuilt: whole.isRebuilt,
    passwords: state.passwords,
    finalCas,
    leaves,
    renewed,
    formerTls: pausedFrom ?? finished.tls,
  };
  return { ...(await (isReadOnly ? previewReadOnly : previewRollout)(ports, request, previousOf(whole))), request };
}

/** The fingerprints of the certificates of `tls.secrets`. */
async function givenLeaves(cluster: KubeCluster): Promise<Record<string, string> | undefined> {
  const { tls } = cluster.spec;
  if (!tls?.secrets) return undefined;
  const entries = tls.certificates.map(async ({ alias }) => {
    const wanted = await wantedCopy(cluster, alias);
    const kept = (await differs(cluster, wanted)) ? undefined : await cluster.secret(wanted.secretName);
    return [alias, fingerprint((kept ?? wanted.material).certificate)] as const;
  });
  return Object.fromEntries(await Promise.all(entries));
}
