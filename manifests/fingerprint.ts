import { createHash } from "node:crypto";

/** Identifies a certificate in Pulumi's state. */
export function fingerprint(certificate: string): string {
  return createHash("sha256").update(certificate.trim()).digest("hex").slice(0, 16);
}
