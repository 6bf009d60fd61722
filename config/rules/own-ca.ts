import { durationSeconds } from "../formats";
import { type CaInput, type ListedLeaf, listedLeaves, type TlsInput } from "../input";
import { type ConfigProblem, problem } from "../problems";
import { ownCertificates } from "../source";
import { keyName } from "../terms";
import type { CaSpec, LeafSpec, TlsSpec } from "../types";
import { keyProblems, lifetimeProblems } from "./certificate";

/** Limits of @pulumi/tls, and certificates that would not verify with the cluster's own CA. */
export function* ownCaProblems(tls: TlsInput, spec: TlsSpec): Iterable<ConfigProblem> {
  const { ca } = spec;
  const separate = ownCertificates(spec);
  const lifetimes = [...hourProblems(ca!, "tls.ca")];
  yield* lifetimes;
  yield* keyProblems(tls.ca!.privateKey, "tls.ca.privateKey");
  yield* subjectProblems(tls.ca!.subject, "tls.ca.subject");
  for (const listed of listedLeaves(tls)) {
    const { path } = listed;
    yield* unsupported(listed, path);
    yield* subjectProblems(listed.subject, `${path}.subject`);
    const made = separate.find(({ alias }) => alias === listed.alias);
    if (made) yield* hourProblems(made, path);
  }
  yield* sameNames(tls, ca!, separate);
  if (lifetimes.length === 0) yield* outlivingCertificates(tls, ca!, separate);
}

function* unsupported(certificate: ListedLeaf, path: string): Iterable<ConfigProblem> {
  const { issuerRef, emailAddresses = [], privateKey } = certificate;
  if (issuerRef) {
    const rule = `cannot be combined with ${keyName("tls.ca")}, which issues every certificate`;
    yield problem(`${path}.issuerRef`, issuerRef, rule, "Remove it");
  }
  if (emailAddresses.length > 0) {
    const rule = `cannot be combined with ${keyName("tls.ca")}: @pulumi/tls supports only DNS names, IP addresses and URIs`;
    yield problem(`${path}.emailAddresses`, emailAddresses, rule, "Remove it, or use a cert-manager issuer");
  }
  if (privateKey?.rotationPolicy !== undefined) {
    const rule = `cannot be combined with ${keyName("tls.ca")}: a key is kept until ${keyName("tls.rotate")}, the algorithm or the size changes`;
    yield problem(`${path}.privateKey.rotationPolicy`, privateKey.rotationPolicy, rule, "Remove it");
  }
}

/** @pulumi/tls takes lifetimes in whole hours. */
function* hourProblems(made: CaSpec | LeafSpec, path: string): Iterable<ConfigProblem> {
  const wrong = (["duration", "renewBefore"] as const).find((key) => durationSeconds(made[key]!)! % 3600 !== 0);
  if (wrong) {
    const fix = "Write hours only, such as `8760h`";
    yield problem(`${path}.${wrong}`, made[wrong], `must be in whole hours with ${keyName("tls.ca")}`, fix);
  } else {
    yield* lifetimeProblems(made.duration!, made.renewBefore, path);
  }
}

/** @pulumi/tls accepts several values only for street addresses. */
function* subjectProblems(subject: CaInput["subject"], path: string): Iterable<ConfigProblem> {
  for (const [key, value] of Object.entries(subject ?? {})) {
    if (key === "streetAddresses" || !Array.isArray(value) || value.length <= 1) continue;
    yield problem(`${path}.${key}`, value, `must have only one value with ${keyName("tls.ca")}`, "Keep one");
  }
}

/** A certificate whose subject equals its issuer's is treated as self-signed, and fails verification. */
function* sameNames(tls: TlsInput, ca: CaSpec, certificates: LeafSpec[]): Iterable<ConfigProblem> {
  const fix = "Choose another name for one of the two";
  for (const { alias } of certificates.filter(({ commonName }) => commonName === ca.commonName)) {
    const path = pathOf(tls, alias, "commonName") ?? "tls.ca.commonName";
    const other = path === "tls.ca.commonName" ? `the ${alias} certificate` : "the CA";
    const rule = `must differ from the common name of ${other}, otherwise the certificate does not verify`;
    yield problem(path, ca.commonName, rule, fix);
  }
}

/** A certificate that outlives its CA stops verifying before its own expiry, which is the date that users see. */
function* outlivingCertificates(tls: TlsInput, ca: CaSpec, certificates: LeafSpec[]): Iterable<ConfigProblem> {
  const tooLong = certificates.filter(({ duration }) => durationSeconds(duration!)! > durationSeconds(ca.duration)!);
  for (const { alias, duration } of tooLong) {
    const path = pathOf(tls, alias, "duration");
    if (!path) continue;
    const rule = `must not be longer than the CA's, which is ${ca.duration}`;
    yield problem(path, duration, rule, `Shorten it, or increase ${keyName("tls.ca.duration")}`);
  }
  const withDefault = tooLong.find(({ alias }) => !pathOf(tls, alias, "duration"));
  if (withDefault) {
    const rule = `must not be shorter than the duration of the ${withDefault.alias} certificate, which is ${withDefault.duration}`;
    const fix = `Increase it, or set a shorter duration for every certificate in ${keyName("tls.certificates")}`;
    yield problem("tls.ca.duration", ca.duration, rule, fix);
  }
}

/** Where the config sets a field of a certificate; undefined if the field has its default. */
function pathOf(tls: TlsInput, alias: string, field: "commonName" | "duration"): string | undefined {
  const listed = listedLeaves(tls).find((each) => each.alias === alias && each[field] !== undefined);
  return listed && `${listed.path}.${field}`;
}
