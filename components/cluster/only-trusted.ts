import type * as pulumi from "@pulumi/pulumi";
import { type EtcdSpec, withCode } from "../../config";
import type { KubeObject } from "../../manifests";
import { runError } from "../arguments/run-error";
import { issuedFor } from "../state/issued-for";
import { same } from "../state/same";
import { onlyIf } from "./only-if";

/**
 * Fails the program if TrustBundle did not run for this spec, as with `pulumi up --target` or `--exclude`. Otherwise
 * the issuer might sign with a CA that no member trusts.
 */
export function onlyTrusted(certificate: KubeObject, trusted: pulumi.Output<EtcdSpec>, spec: EtcdSpec): KubeObject {
  return onlyIf(certificate, "secretName", trusted, (found) => demandTrusted(found, spec, certificate.metadata.name));
}

export function demandTrusted(trusted: EtcdSpec, spec: EtcdSpec, name: string): void {
  if (same(issuedFor(trusted), issuedFor(spec))) return;
  throw runError(
    withCode(
      "ETCD_PARTIAL_UPDATE",
      `Certificate ${spec.namespace}/${name}: the members may not trust the CA of this certificate yet. Run the update for the whole stack, without --target or --exclude`,
    ),
  );
}
