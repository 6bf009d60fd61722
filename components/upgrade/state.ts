import { assertReadable, DEFAULT_CLIENT, DEFAULT_RESTART, type EtcdSpec } from "../../config";
import { fromWire, wireName } from "../state/wire";

type Fields = Record<string, unknown>;

/**
 * The stored inputs or outputs of a dynamic resource, in today's format. Throws if a later release wrote them.
 *
 * New inputs need this, too: Pulumi keeps the outputs of an unchanged resource, and they are the inputs of the next one.
 */
export function upgrade(stored: object): Fields {
  assertReadable((stored as Fields)[wireName("format")], "Pulumi's state");
  // Format 1 had no hidden fields, and `fromWire` accepts its plain names.
  const fields = fromWire(stored);
  const spec = fields.spec as EtcdSpec | undefined;
  if (!spec?.tls) return fields;
  // The first specs lack these settings.
  const later = { client: DEFAULT_CLIENT, trustedCAs: [], cipherSuites: [], restartPolicy: DEFAULT_RESTART };
  return { ...fields, spec: { ...spec, tls: { ...later, ...spec.tls } } };
}

/**
 * Whether an update must store the resource in today's format even if nothing has changed, because the program gets its
 * outputs from Pulumi as they are. That is so for the plain names of format 1.
 */
export function needsRewrite(stored: object): boolean {
  return "resourceUrn" in stored;
}

export const REWRITE_NOTE =
  "the update rewrites the state of this cluster's resources in the format of this release; that changes nothing in the cluster";
