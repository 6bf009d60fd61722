import { type EtcdSpec, same } from "../../config";
import {
  Cluster,
  differs,
  early,
  idleFindings,
  isTrustDue,
  type KubeCluster,
  type KubePorts,
  type Preview,
  previewRollout,
  previewTrust,
  type RolloutRequest,
  readBundle,
  type TrustFacts,
  type TrustPreview,
  wantedCopy,
} from "../../engine";
import { fingerprint, trustRevision } from "../../manifests";
import { GITOPS } from "./gitops-port";
import type { UpdateRecord } from "./record";

/* The previews of the two halves of an update, which Pulumi gets from the checks of TrustBundle and Rollout. */

export interface FirstHalf extends TrustPreview {
  isDue: boolean;
  facts: TrustFacts;
}

export async function previewFirstHalf(ports: KubePorts, spec: EtcdSpec, record: UpdateRecord): Promise<FirstHalf> {
  const bundle = early(readBundle({ ports, spec }));
  const found = await previewTrust(ports, { spec, owner: GITOPS, previous: record.finished });
  const { settled, unfinished, isProvisional } = found;
  const expected = isProvisional ? record.trust?.expected : settled && trustRevision(settled);
  const facts = { spec, present: (await bundle) !== undefined, unfinished, expected, isProvisional };
  const isDue = isTrustDue(record.trust ?? {}, facts);
  return { ...found, ...(!isDue && idleFindings(found)), isDue, facts };
}

export interface SecondHalf extends Preview {
  request: RolloutRequest;
}

/** `settled`: the trust bundle at the end of the update; absent if the first half has not determined it yet. */
export async function previewSecondHalf(
  ports: KubePorts,
  spec: EtcdSpec,
  record: UpdateRecord,
  settled: string | undefined,
): Promise<SecondHalf> {
  const { finished, pausedFrom } = record;
  const leaves = await givenLeaves(new Cluster(ports, spec));
  const renewed = leaves !== undefined && !same(record.leaves, leaves);
  const request = { spec, owner: GITOPS, settled, leaves, renewed, formerTls: pausedFrom ?? finished.tls };
  return { ...(await previewRollout(ports, request, finished)), request };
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
