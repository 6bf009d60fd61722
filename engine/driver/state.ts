import { certificateName, type EtcdSpec, issuerName, ownCertificates, ownIssuerOf, type TlsSpec } from "../../config";
import type { CertificateSecret } from "../certificates";
import type { Request } from "../requests";
import type { TrustFacts } from "../update";
import type { SecretVersions } from "../users";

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
  /** During a paused CA rotation: the settings before it. */
  pausedFrom?: TlsSpec | undefined;
  /** Fingerprints of the certificates of `tls.secrets`, by alias. */
  leaves?: Record<string, string> | undefined;
  passwords?: SecretVersions | undefined;
  /** While a cluster is rebuilt: the uids of the PVCs on which its members have found no data. */
  blank?: string[] | undefined;
}

/** An update that runs in one process. */
export interface WholeRequest {
  spec: EtcdSpec;
  owner: string;
  state: UpdateState;
  /** Whether a cluster without any data starts empty. */
  startsEmpty?: boolean | undefined;
  /** One-time requests of earlier configs, which the cluster's own record lacks if the cluster was lost. */
  earlier?: Request[] | undefined;
  /** Whether the members form a new cluster, so that the last config says nothing about them. */
  isNew?: boolean | undefined;
}

export type AskedUpdate = Omit<WholeRequest, "state">;

export function previousOf({ state, isNew }: WholeRequest): EtcdSpec | undefined {
  return isNew ? undefined : state.finished;
}

/** The Secrets of the certificates, and that of the CA. */
export function secretsOf(spec: EtcdSpec): CertificateSecret[] {
  const { namespace } = spec;
  const issuer = ownIssuerOf(spec);
  const ca = issuer ? [{ namespace, secretName: issuerName(issuer), certificateName: issuerName(issuer) }] : [];
  const leaves = ownCertificates(spec.tls).map(({ alias, secretName }) => ({
    namespace,
    secretName,
    certificateName: certificateName(spec, alias),
  }));
  return [...leaves, ...ca];
}
