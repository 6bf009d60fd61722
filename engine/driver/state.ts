import type { EtcdSpec, TlsSpec } from "../../config";
import type { CertificateSecret } from "../certificates";
import type { Rebuild, RebuildRequest, RolloutRequest, TrustFacts } from "../update";
import type { SecretVersions } from "../users";
import { type NamedCas, namedCas } from "./rollback";

/** What a driver without Pulumi's state keeps from one update to the next. */
export interface UpdateState {
  /** The config of the last update that has finished. */
  finished: EtcdSpec;
  /** Whether another update has started since. */
  isRunning?: true | undefined;
  /** The Secrets that unfinished updates may have added. After a revert, no config mentions them. */
  secrets?: CertificateSecret[] | undefined;
  /** The result of the last update's first half. `settled`: the trust bundle at the end of the update, PEM. */
  trust?: (TrustFacts & { settled: string }) | undefined;
  /** While `isRunning`: the CAs of the last finished update, which the first half overwrites in `trust`. */
  lastCas?: NamedCas | undefined;
  /** During a paused CA rotation: the settings before it. */
  pausedFrom?: TlsSpec | undefined;
  /** Fingerprints of the certificates of `tls.secrets`, by alias. */
  leaves?: Record<string, string> | undefined;
  passwords?: SecretVersions | undefined;
  /** See `RebuildRequest`. */
  blank?: string[] | undefined;
}

/** An update that runs in one process. */
export interface WholeRequest
  extends RebuildRequest,
    Pick<RolloutRequest, "spec" | "owner" | "isRebuilt" | "isRepair"> {
  state: UpdateState;
  /** Whether the members form a new cluster, so that the last config says nothing about them. */
  isNew?: boolean | undefined;
}

export type AskedUpdate = Omit<WholeRequest, "state">;

/** The request for a new cluster. Without a previous config, the engine lets members without data start. */
export function rebuilding<Request extends WholeRequest>(request: Request, rebuild: Rebuild | undefined): Request {
  const { spec } = request;
  if (!rebuild) return request;
  if (rebuild.restores) return { ...request, isRebuilt: true };
  const { restore: _, ...backup } = spec.backup ?? {};
  return { ...request, spec: spec.backup ? { ...spec, backup } : spec, isNew: true, isRebuilt: true };
}

export function previousOf({ state, isNew }: WholeRequest): EtcdSpec | undefined {
  return isNew ? undefined : state.finished;
}

export function lastCasOf({ isRunning, lastCas, trust }: UpdateState): NamedCas | undefined {
  return isRunning ? lastCas : namedCas(trust?.settled);
}
