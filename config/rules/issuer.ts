import { durationSeconds } from "../formats";
import { CERT_MANAGER_GROUP, type IssuerInput, type IssuerRefInput, listedLeaves, type TlsInput } from "../input";
import { type ConfigProblem, joinPath, problem } from "../problems";
import { ownCertificates } from "../source";
import { keyName } from "../terms";
import type { TlsSpec } from "../types";
import { keyProblems } from "./certificate";

/** cert-manager's default lifetime of a certificate. */
export const LEAF_DURATION = "2160h";

export function* issuerRefProblems({ apiGroup, kind }: IssuerRefInput, path: string): Iterable<ConfigProblem> {
  if (apiGroup !== CERT_MANAGER_GROUP || kind === "Issuer" || kind === "ClusterIssuer") return;
  const rule = `must be Issuer or ClusterIssuer, the kinds of ${CERT_MANAGER_GROUP}`;
  const fix = "Choose one of the two, or set apiGroup to the group of the external issuer";
  yield problem(`${path}.kind`, kind, rule, fix);
}

/** Rules for the CA of an issuer that the program creates. `path`: the config path of its keys. */
export function* issuerSettingsProblems({ privateKey, issuerRef }: IssuerInput, path: string): Iterable<ConfigProblem> {
  yield* keyProblems(privateKey, joinPath(path, "privateKey"));
  if (issuerRef) yield* issuerRefProblems(issuerRef, joinPath(path, "issuerRef"));
}

/** Certificates that would not verify with the issuer of `tls.issuer`. */
export function* ownIssuerProblems(tls: TlsInput, spec: TlsSpec): Iterable<ConfigProblem> {
  const issuer = spec.issuer!;
  yield* issuerSettingsProblems(tls.issuer!, "tls.issuer");
  for (const { path, issuerRef } of listedLeaves(tls)) {
    const rule = `cannot be combined with ${keyName("tls.issuer")}, which issues every certificate`;
    if (issuerRef) yield problem(`${path}.issuerRef`, issuerRef, rule, "Remove it");
  }
  const leaves = ownCertificates(spec);
  const namesake = leaves.find(({ commonName }) => commonName === issuer.commonName);
  if (namesake) {
    const rule = `must differ from the common name of the ${namesake.alias} certificate, otherwise that certificate does not verify`;
    yield problem("tls.issuer.commonName", issuer.commonName, rule, "Choose another name for one of the two");
  }
  const longest = Math.max(...leaves.map(({ duration = LEAF_DURATION }) => durationSeconds(duration)!));
  if (durationSeconds(issuer.duration)! >= longest) return;
  const rule = `must not be shorter than the longest duration of a certificate, which is ${Math.ceil(longest / 3600)}h`;
  const fix = `Increase it, or shorten the durations in ${keyName("tls.certificates")} and ${keyName("tls.clients")}`;
  yield problem("tls.issuer.duration", issuer.duration, rule, fix);
}
