import { CodedError, type EtcdSpec, jsonSize, LIMITS, sizeText } from "../../config";
import { DATA_SIZE, renderCertificates } from "../../manifests";
import { packed, type UpdateRecord } from "./record";

/** The rest is for two sets of CAs and a revocation list at their limits, which take that much when compressed. */
const FOR_CONFIG = DATA_SIZE - 1.5 * LIMITS.caSize - 320 * 1024;

/** Throws if a longer config would not fit the record, which also has the earlier ones, or the lock file. */
export function assertStorable({ finished, lock, pausedFrom, trust }: UpdateRecord, spec: EtcdSpec): void {
  if (jsonSize(spec) <= Math.max(jsonSize(finished), FOR_CONFIG / 8)) return;
  const withoutCas = (key: string, value: unknown): unknown => (key === "trustedCAs" ? undefined : value);
  const text = JSON.stringify([finished, lock.spec, pausedFrom, trust?.spec, spec], withoutCas);
  const inLock = JSON.stringify({ objects: renderCertificates(spec), spec }, undefined, 2);
  const sizes: [what: string, size: number, limit: number][] = [
    [`ConfigMap ${spec.name}-lock, compressed`, packed(text).length, FOR_CONFIG],
    ["the lock file", Buffer.byteLength(inLock), LIMITS.lockSize / 2],
  ];
  const [what, size, limit] = sizes.find(([, size, limit]) => size > limit) ?? [];
  if (what)
    throw new CodedError(
      "ETCD_TOO_LARGE",
      `the config would take ${sizeText(size!)} of ${what}, but the limit is ${sizeText(limit!)}. Shorten it`,
    );
}
