import type { EtcdSpec } from "../../config";
import { same } from "../../config";
import type { KubePorts } from "../ports";
import { type Preview, previewReadOnly, previewRollout, type RolloutRequest } from "../update";
import { checkCopy } from "./secrets";
import { previousOf, type WholeRequest } from "./state";

/* The preview of the second half of an update that runs in one process. */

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
  const leaves = isReadOnly ? state.leaves : await givenLeaves(ports, spec);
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
async function givenLeaves(ports: KubePorts, spec: EtcdSpec): Promise<Record<string, string> | undefined> {
  const { tls } = spec;
  if (!tls?.secrets) return undefined;
  const entries = tls.certificates.map(async ({ alias }) => [alias, (await checkCopy(ports, spec, alias)).fingerprint]);
  return Object.fromEntries(await Promise.all(entries));
}
