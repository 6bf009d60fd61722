import type { CaSpec, KeySpec } from "../../config";
import type { LastUpdate, State } from "../resources/own-state";
import { urnBelow } from "../resources/urns";
import type { subjectArgs } from "./own-ca";

/** The spec for hosts does not contain `tls.ca`, so its settings are read from HostRollout's sibling resources. */
export function casOfHosts({ urn, state }: LastUpdate): CaSpec[] {
  return casUnder(urn.replace("$pulumi-nodejs:dynamic/etcd:HostRollout", ""), state);
}

/** The generations of `tls.ca` among the children of a resource. */
export function casUnder(parent: string, state: State): CaSpec[] {
  const child = (type: string): string => `${urnBelow(parent, `$${type}`)}-ca-`;
  const prefix = child("tls:index/selfSignedCert:SelfSignedCert");
  return Object.entries(state).flatMap(([each, { outputs }]) => {
    const generation = each.startsWith(prefix) ? Number(each.slice(prefix.length)) : Number.NaN;
    const key = state[child("tls:index/privateKey:PrivateKey") + generation];
    if (!key) return [];
    const lifetime = { duration: `${outputs.validityPeriodHours}h`, renewBefore: `${outputs.earlyRenewalHours}h` };
    return [{ generation, ...lifetime, ...subjectOf(outputs.subject as Subject), privateKey: keyOf(key.outputs) }];
  });
}

type Subject = ReturnType<typeof subjectArgs>;

function subjectOf(stored: Subject): Pick<CaSpec, "commonName" | "subject"> {
  const list = (value: string | undefined): string[] | undefined => (value ? [value] : undefined);
  return {
    commonName: stored.commonName ?? "",
    subject: {
      countries: list(stored.country),
      organizations: list(stored.organization),
      organizationalUnits: list(stored.organizationalUnit),
      localities: list(stored.locality),
      provinces: list(stored.province),
      postalCodes: list(stored.postalCode),
      streetAddresses: stored.streetAddresses ?? undefined,
      serialNumber: stored.serialNumber || undefined,
    },
  };
}

function keyOf({ algorithm, rsaBits, ecdsaCurve }: Record<string, unknown>): KeySpec {
  if (algorithm === "RSA") return { algorithm, size: Number(rsaBits) };
  return algorithm === "ECDSA" ? { algorithm, size: Number(String(ecdsaCurve).slice(1)) } : { algorithm: "Ed25519" };
}
