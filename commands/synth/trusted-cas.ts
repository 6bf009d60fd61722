import { readFileSync } from "node:fs";
import { type EtcdSpec, PemError, readCas } from "../../config";
import { trustOf } from "../../construct/objects";
import { UserError } from "../shared";

/** As `trustOf`, with the CAs in a file. */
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

/** What the file must contain as well, because only the Kubernetes cluster has it. */
export function furtherCas({ tls }: EtcdSpec): string[] {
  return (tls?.trustedCAs ?? []).flatMap((ca) => {
    if ("pem" in ca) return [];
    return "configMap" in ca ? [`ConfigMap ${ca.configMap.name}`] : [`Secret ${ca.secret.name}`];
  });
}
