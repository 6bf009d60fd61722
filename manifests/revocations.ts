import { revocationsName } from "../config";
import { labels } from "./labels";
import type { KubeObject, MemberSpec, MemberTls, Stage } from "./types";

/** The list in the form that etcd reads, and with the details that updates need. Both are keys, and file names on hosts. */
export const CRL_FILE = "revoked.crl";
export const LIST_FILE = "revoked.json";

/** The content of `LIST_FILE`, and of `CRL_FILE` in base64. */
export interface ListFiles {
  json: string;
  crl: string;
}

/** The ConfigMap with the revocation list. */
export function renderRevocations(spec: Pick<MemberSpec, "name" | "namespace">, { json, crl }: ListFiles): KubeObject {
  return {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: revocationsName(spec), namespace: spec.namespace, labels: labels(spec, "revocations") },
    data: { [LIST_FILE]: json },
    binaryData: { [CRL_FILE]: crl },
  };
}

/** The number of the revocation list that members read on this stage; undefined if they read none. */
export function revocationsOn({ tls }: Pick<MemberSpec, "tls">, { peer, client }: Stage): number | undefined {
  return peer === "plain" && client === "plain" ? undefined : tls?.revocations;
}

export function withRevocations<Tls extends MemberTls | undefined>(tls: Tls, revocations: number | undefined): Tls {
  return tls && revocations ? { ...tls, revocations } : tls;
}
