import {
  canonicalWorkload,
  HTTP2_SUITES,
  type ListedLeaf,
  listedLeaves,
  MAX_COMMON_NAME,
  type TlsInput,
} from "../input";
import { heldSecretName, leafSecretName } from "../names";
import { type ConfigProblem, problem } from "../problems";
import { ALIASES, certificateOf, certificateSource } from "../source";
import { keyName, terms } from "../terms";
import type { EtcdSpec, TlsSpec } from "../types";
import { keyProblems, lifetimeProblems } from "./certificate";
import { describesCertificates, generationProblems } from "./generation";
import { issuerRefProblems, LEAF_DURATION, ownIssuerProblems } from "./issuer";
import { ownCaProblems } from "./own-ca";
import { repeated } from "./repeated";
import { suiteKeyProblems } from "./suite-keys";

const SOURCES = ["issuer", "issuerRef", "ca", "secrets"] as const;
const CA_SOURCES = ["pem", "configMap", "secret"] as const;

/** Sources of certificates and CAs that are missing or ambiguous. Without them there is no spec to check further. */
export function* sourceProblems(tls: TlsInput): Iterable<ConfigProblem> {
  const named = SOURCES.filter((source) => tls[source] !== undefined);
  if (named.length === 0) {
    const fix = `Let the cluster have a CA of its own in cert-manager: ${terms().setKey("tls.issuer.generation", "1")}. To use an existing issuer, set ${keyName("tls.issuerRef")}. Without cert-manager, set ${keyName("tls.ca")} or ${keyName("tls.secrets")}. For plaintext, remove ${keyName("tls")}`;
    yield problem("tls", undefined, "needs a source of certificates", fix);
  }
  if (named.length > 1) {
    const rule =
      "must have exactly one of issuer, issuerRef, ca and secrets, because certificates come from one source";
    const keys = named.map((name) => `${keyName("tls")}.${name}`).join(" and ");
    yield problem(
      "tls",
      named,
      rule,
      `Keep one of ${keys}. To trust the CA of another one, add it to ${keyName("tls.trustedCAs")}`,
    );
  }
  for (const [index, ca] of tls.trustedCAs.entries()) {
    const given = CA_SOURCES.filter((source) => ca[source] !== undefined);
    if (given.length === 1) continue;
    const fix = given.length === 0 ? "Add one of the three" : "Write a separate entry for each";
    const value = given.length === 0 ? undefined : given;
    yield problem(`tls.trustedCAs[${index}]`, value, "must have exactly one of pem, configMap and secret", fix);
  }
}

/** Rules that involve more than one field of `tls`. `spec` is the spec built from the config. */
export function* tlsProblems(
  tls: TlsInput,
  spec: Pick<EtcdSpec, "name" | "extraArgs" | "tls">,
): Iterable<ConfigProblem> {
  if (tls.issuerRef) yield* issuerRefProblems(tls.issuerRef, "tls.issuerRef");
  if (tls.issuer) yield* ownIssuerProblems(tls, spec.tls!);
  if (tls.ca) yield* ownCaProblems(tls, spec.tls!);
  if (tls.secrets) yield* givenSecretProblems(tls, spec.name);
  const supplied = tls.secrets && ALIASES.filter((alias) => tls.secrets![alias] !== undefined);
  yield* generationProblems(tls.certificates, supplied);
  yield* repeated("tls.certificates", "alias", tls.certificates, "Merge the two entries");
  yield* repeated("tls.clients", "name", tls.clients ?? [], "Give each application its own name");
  if (spec.tls?.qualifiedNamesOnly) yield* qualifiedNameProblems(spec.tls);
  yield* sharedSecrets(tls, spec);
  yield* restartProblems(tls, spec.name);
  for (const { path, ...certificate } of listedLeaves(tls)) {
    yield* sameAsProblems(certificate, path);
    if (certificate.issuerRef) yield* issuerRefProblems(certificate.issuerRef, `${path}.issuerRef`);
    if (spec.tls?.issuerRef)
      yield* lifetimeProblems(certificate.duration ?? LEAF_DURATION, certificate.renewBefore, path);
    if (certificate.privateKey) yield* keyProblems(certificate.privateKey, `${path}.privateKey`);
  }
  yield* cipherProblems(tls);
  yield* suiteKeyProblems(spec);
}

function* qualifiedNameProblems(tls: TlsSpec): Iterable<ConfigProblem> {
  const fix = 'Rename the application, or set its commonName; with "", it logs in with a password';
  for (const [index, { commonName }] of (tls.clients ?? []).entries()) {
    const refused = (rule: string): ConfigProblem =>
      problem(
        `tls.clients[${index}].commonName`,
        commonName,
        `${rule} (see ${keyName("tls.qualifiedNamesOnly")})`,
        fix,
      );
    if (commonName.length > MAX_COMMON_NAME)
      yield refused(`must have at most ${MAX_COMMON_NAME} bytes, including the domain`);
    if (certificateOf(tls, "server")?.dnsNames.includes(commonName))
      yield refused("must not be a name of the server, because issuers such as Vault copy it into the DNS names");
  }
}

function* restartProblems({ clients = [] }: TlsInput, name: string): Iterable<ConfigProblem> {
  for (const [index, { restart = [] }] of clients.entries()) {
    const own = restart.find((ref) => canonicalWorkload(ref) === `statefulset/${name}`);
    const rule = "must name an application, not the members of this cluster";
    if (own) yield problem(`tls.clients[${index}].restart`, own, rule, "Write the workload that connects to etcd");
  }
}

function* givenSecretProblems(tls: TlsInput, name: string): Iterable<ConfigProblem> {
  const rule = `cannot be combined with ${keyName("tls.secrets")}: those certificates are issued elsewhere`;
  const fix = "Remove it, and change the certificates where they are issued";
  if (describesCertificates(tls.certificates)) yield problem("tls.certificates", undefined, rule, fix);
  if (tls.clients?.length) yield problem("tls.clients", undefined, rule, fix);
  if (tls.qualifiedNamesOnly) yield problem("tls.qualifiedNamesOnly", true, rule, fix);
  if (tls.rotate !== undefined) yield problem("tls.rotate", undefined, rule, fix);
  // Copying such a Secret onto itself would end with its deletion.
  const copies = ALIASES.map((alias) => leafSecretName({ name }, alias, "secrets"));
  for (const [alias, secretName] of Object.entries(tls.secrets!)) {
    if (secretName === undefined || !copies.includes(secretName)) continue;
    const reserved = "must be a Secret that is maintained elsewhere, but pulumi-etcd uses this name for its own copy";
    yield problem(`tls.secrets.${alias}`, secretName, reserved, "Write the name of the Secret to copy");
  }
}

/** cert-manager would endlessly reissue two Certificates that share a Secret. */
function* sharedSecrets(tls: TlsInput, spec: Pick<EtcdSpec, "name" | "tls">): Iterable<ConfigProblem> {
  const source = certificateSource(tls);
  const listed = listedLeaves(tls);
  const unlisted = ALIASES.filter(
    (alias) => alias !== "metrics-exporter" && !listed.some((each) => each.alias === alias),
  );
  const owners = new Map(unlisted.map((alias) => [leafSecretName(spec, alias, source), `the ${alias} certificate`]));
  owners.set(heldSecretName(spec), "a CA rotation");
  if (tls.issuer) owners.set(spec.tls!.issuerRef!.name, "the issuer's CA");
  for (const { alias, path, secretName = leafSecretName(spec, alias, source) } of listed) {
    const owner = owners.get(secretName);
    if (owner === undefined) {
      owners.set(secretName, path);
      continue;
    }
    const rule = `must be a Secret for one certificate only, but ${owner} uses it, too`;
    yield problem(`${path}.secretName`, secretName, rule, "Choose another name, or remove the key");
  }
}

/** With `sameAs`, client and server share one certificate, whose settings are the server's. */
function* sameAsProblems(certificate: Omit<ListedLeaf, "path">, path: string): Iterable<ConfigProblem> {
  const { alias, sameAs, ...settings } = certificate;
  if (sameAs === undefined) return;
  if (alias !== "client") {
    yield problem(`${path}.sameAs`, sameAs, "is allowed only for the `client` alias", "Remove it");
    return;
  }
  const setting = Object.entries(settings).find(([, value]) => value !== undefined);
  if (!setting) return;
  const fix = "Move it to the server's certificate, or remove sameAs";
  yield problem(`${path}.${setting[0]}`, setting[1], "cannot be combined with sameAs", fix);
}

/** Cipher suite lists that keep etcd from starting. */
export function* cipherProblems({
  cipherSuites,
  minVersion,
}: Pick<TlsInput, "cipherSuites" | "minVersion">): Iterable<ConfigProblem> {
  if (cipherSuites.length === 0) return;
  if (minVersion === "TLS1.3") {
    const rule = "cannot be combined with minVersion TLS1.3, whose suites are not configurable: etcd would not start";
    yield problem("tls.cipherSuites", cipherSuites, rule, `Remove it, or set ${keyName("tls.minVersion")} to TLS1.2`);
  } else if (!cipherSuites.some((suite) => HTTP2_SUITES.includes(suite))) {
    const rule = `must have one of the suites that HTTP/2 requires: ${HTTP2_SUITES.join(" or ")}`;
    yield problem("tls.cipherSuites", cipherSuites, rule, "Add one of them");
  }
}
