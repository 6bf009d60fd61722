import { readFileSync } from "node:fs";
import { type EtcdSpec, PemError, readCas } from "../../config";
import { trustOf } from "../../construct/objects";
import { UserError } from "../shared";

/** Like `trustOf`, but reads the CAs from a file. */
export function trustedCas(spec: EtcdSpec, path: string | undefined): string | undefined {
  return spec.tls && path !== undefined ? trustOf(spec, casIn(path)) : undefined;
}

export function casIn(path: string): string {
  try {
    return readCas(readFileSync(path));
  } catch (error) {
    throw new UserError(`${path}: ${error instanceof PemError ? "" : "cannot be read: "}${(error as Error).message}`);
  }
}

/** The sources of other CAs that the file must also contain, because only the Kubernetes cluster has them. */
export function furtherCas({ tls }: EtcdSpec): string[] {
  return (tls?.trustedCAs ?? []).flatMap((ca) => {
    if ("pem" in ca) return [];
    return "configMap" in ca ? [`ConfigMap ${ca.configMap.name}`] : [`Secret ${ca.secret.name}`];
  });
}
