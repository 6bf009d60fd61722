import type { EtcdSpec, LeafAlias } from "../../config";
import type { HandedCertificates } from "../hosts";

/** A finding that fails the update once all its work is done, so that a scheduled job alerts somebody. */
export interface Outage {
  code: "ETCD_OUTAGE_NEAR" | "ETCD_DATA_CORRUPT" | "ETCD_NO_ANSWER";
  text: string;
}

export function nearOutages(texts: string[]): Outage[] {
  return texts.map((text) => ({ code: "ETCD_OUTAGE_NEAR", text }));
}

/** What only the driver knows about a cluster. */
export interface DriverFacts {
  /** The spec of the last update that has finished; absent if the cluster is new. */
  previous: EtcdSpec | undefined;
  /** The certificates whose files every update copies to their applications. */
  copied?: LeafAlias[] | undefined;
  /** On hosts: the certificates that the program passes. Absent while a preview does not know them. */
  handed?: HandedCertificates | undefined;
  /** Whether the user's pipeline applies the objects. It may leave some out, and restores the others itself. */
  hasPipeline?: boolean;
}
