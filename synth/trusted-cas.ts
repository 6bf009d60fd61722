import { readFileSync } from "node:fs";
import { UserError } from "../command";
import { type EtcdSpec, PemError, readCas } from "../config";
import { normalizeTrust } from "../manifests";

/**
 * The trust bundle of a spec, PEM: the CAs in a file, and those that the config contains. Undefined without TLS, or if
 * there is no file.
 */
export function trustedCas({ tls }: EtcdSpec, path: string | undefined): string | undefined {
  if (!tls || path === undefined) return undefined;
  return normalizeTrust([casIn(path), ...tls.trustedCAs.flatMap((ca) => ("pem" in ca ? [ca.pem] : []))].join("\n"));
}

function casIn(path: string): string {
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
