import { type CaSpec, describeProblem, type KeySpec, problem } from "../../config";
import { runError } from "../arguments/run-error";
import type { LastUpdate } from "../resources/own-state";
import { same } from "../state/same";
import { keyArgs, subjectArgs } from "./own-ca";

/**
 * Those of `former` that a paused change must declare beside `present`.
 *
 * @throws RunError if Pulumi would replace one of them in place.
 */
export function casToKeep(former: CaSpec[], present: CaSpec | undefined): CaSpec[] {
  const replaced = former.find(({ generation }) => generation === present?.generation);
  if (present && replaced && !same(identityOf(replaced), identityOf(present))) {
    const rule = "cannot keep the old CA if its subject or key changes within one generation";
    const fix = `Set etcd:tls.ca.generation to ${Math.max(...former.map(({ generation }) => generation)) + 1} as well`;
    throw runError(describeProblem(problem("tls.pauseCAChange", true, rule, fix)));
  }
  return former.filter((each) => each !== replaced);
}

function identityOf({ commonName, subject, privateKey }: CaSpec): unknown {
  return [subjectArgs(commonName, subject), keyArgs(privateKey)];
}

/** The spec of hosts does not have `tls.ca`, so the settings are read from the resources beside HostRollout. */
export function casOfHosts({ urn, state }: LastUpdate): CaSpec[] {
  const sibling = (type: string): string => `${urn.replace("pulumi-nodejs:dynamic/etcd:HostRollout", type)}-ca-`;
  const prefix = sibling("tls:index/selfSignedCert:SelfSignedCert");
  return Object.entries(state).flatMap(([each, { outputs }]) => {
    const generation = each.startsWith(prefix) ? Number(each.slice(prefix.length)) : Number.NaN;
    const key = state[sibling("tls:index/privateKey:PrivateKey") + generation];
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
