import { type ConfigProblem, problem } from "../problems";
import { allowedNameProblems, earlyExposureProblem, electionKey, electionTimes, insecurity } from "../rules";
import { same } from "../same";
import { certificateOf, certificateSource, leafPath, ownCertificates } from "../source";
import { keyName, terms } from "../terms";
import type { EtcdSpec, HostSpec, IssuerRef } from "../types";
import { jumpProblem, minorOf } from "../versions";
import { lostPeerLimit } from "./access";
import { configKey } from "./diff";
import { hostListProblems } from "./hosts";
import { keysForOtherIssuer } from "./kept-keys";
import { isCertificateChange, isProtocolChange, isRotation } from "./kinds";
import { migrationProblems } from "./migration";
import { changesWithoutSize, sizeProblems } from "./size";
import type { FieldChange } from "./types";
import { backupVolumeProblems, memberVolumeProblems } from "./volumes";

/** Spec fields that are immutable once the cluster is running, with the reason. */
const FIXED: [field: RegExp, why: string][] = [
  [/^(name|namespace|workload\.kind)$/, "changing it would replace the workload and stop every member"],
  [/^clusterDomain$/, "it is part of the members' registered addresses"],
  [/^hosts\.dataDir$/, "it holds the members' data"],
  [/^hosts\.configDir$/, "it holds the state of previous updates"],
  [/^hosts\.service$/, "another unit would start a second member on each host"],
  [/^hosts$/, "a cluster cannot move between Kubernetes and hosts"],
];

/** Changes that are impossible on a running cluster, or impossible in one update. */
export function* refusals(old: EtcdSpec, next: EtcdSpec, changes: FieldChange[]): Iterable<ConfigProblem> {
  const others = changesWithoutSize(old, next, changes);
  yield* fixedProblems(old, next, others);
  yield* sizeProblems(old, next, others);
  yield* keptNamespace(old, next);
  yield* versionProblems(old, next, changes);
  yield* mixedElectionTimes(old, next);
  yield* serviceProblems(old, next);
  yield* earlyExposure(old, next);
  yield* memberVolumeProblems(old, next);
  yield* backupVolumeProblems(old, next);
  yield* migrationProblems(old, next);
  if (!old.tls && next.tls?.rotate !== undefined) {
    const rule =
      'requires TLS to be on already (KubeDB: "rotateCertificates requires TLS to already be enabled with issuerRef on Etcd")';
    yield problem("tls.rotate", next.tls.rotate, rule, "Remove it when adding TLS: all certificates are new anyway");
  }
  if (!old.tls || !next.tls) return;
  yield* severalOperations(old, next, others);
  if (!haveCommonProtocol(old, next)) {
    const rule = "would leave members without a common TLS version and cipher suite during the rolling restart";
    yield problem("tls", undefined, rule, "Make two updates, with intermediate settings that are compatible with both");
  }
  yield* mixedAllowedNames(old, next);
  yield* namesWithOtherSecret(old, next);
  yield* lostPeerLimit(old, next);
  yield* keptKeys(old, next);
  yield* keysForOtherIssuer(old, next);
  yield* keptSecrets(old, next);
  yield* deletedIssuer(old, next);
}

/** Problems with objects other than the members. They also apply to a cluster that has never formed. */
export function surroundingProblems(old: EtcdSpec, next: EtcdSpec): ConfigProblem[] {
  if (old.name !== next.name || old.namespace !== next.namespace) return [...keptNamespace(old, next)];
  return [...keptNamespace(old, next), ...serviceProblems(old, next), ...backupVolumeProblems(old, next)];
}

/** Whether the members belong to another workload. */
export function isMoved(old: EtcdSpec, next: EtcdSpec): boolean {
  return old.name !== next.name || old.namespace !== next.namespace || old.workload.kind !== next.workload.kind;
}

function* keptNamespace(old: EtcdSpec, next: EtcdSpec): Iterable<ConfigProblem> {
  if (!old.createNamespace || next.createNamespace || old.namespace !== next.namespace) return;
  const rule = `must stay true, because ${terms().applier} would delete the namespace and everything in it`;
  yield problem("createNamespace", false, rule, "Set it back to true");
}

/** Changes to immutable keys, and impossible changes to the host list. */
export function fixedProblems(old: EtcdSpec, next: EtcdSpec, changes: FieldChange[]): ConfigProblem[] {
  return [...changes.flatMap((change) => [...fixedField(change)]), ...hostListProblems(old, next)];
}

function* fixedField({ path, old, new: next }: FieldChange): Iterable<ConfigProblem> {
  if (path === "hosts.members") yield reorderedHosts(old as HostSpec[], next as HostSpec[]);
  const [, why] = FIXED.find(([field]) => field.test(path)) ?? [];
  if (!why) return;
  const back = old === undefined ? "Remove it" : `Set it back to ${JSON.stringify(old)}`;
  const fix = `${back}, or create another cluster in another stack`;
  yield problem(configKey(path), next, `cannot be changed on a running cluster: ${why}`, fix);
}

/** Lists only names, because the spec lacks fields of the hosts that the user has written, such as `ssh`. */
function reorderedHosts(old: HostSpec[], next: HostSpec[]): ConfigProblem {
  const namesOf = (hosts: HostSpec[]): string[] => hosts.map(({ name }) => name);
  const rule = "cannot be changed on a running cluster: the first host holds the update lock, so the order matters";
  return problem("hosts", namesOf(next), rule, `Put the hosts back in the order ${namesOf(old).join(", ")}`);
}

/** Compares only the specs. The versions that members actually run are checked before they restart. */
function* versionProblems(old: EtcdSpec, next: EtcdSpec, changes: FieldChange[]): Iterable<ConfigProblem> {
  const jump = jumpProblem(old.version, next.version);
  if (jump) yield problem("version", next.version, jump.rule, jump.fix);
  if (minorOf(old.version) === minorOf(next.version)) return;
  // If such an update stopped half-way, neither of the two changes could be reverted alone.
  const isTlsToggled = (old.tls === undefined) !== (next.tls === undefined);
  const other = isTlsToggled ? "tls" : changes.find(({ path }) => path.startsWith("tls."))?.path;
  if (other === undefined) return;
  const rule = "must be changed in a separate update, because it changes the minor release of etcd";
  yield problem("version", next.version, rule, `Change it in one update and ${keyName(other)} in another`);
}

/** Immutable fields of an existing Service. */
function* serviceProblems({ service: old }: EtcdSpec, { service: next }: EtcdSpec): Iterable<ConfigProblem> {
  const staysBalanced = old?.type === "LoadBalancer" && next?.type === "LoadBalancer";
  if (staysBalanced && old.loadBalancerClass !== next.loadBalancerClass) {
    const rule = `cannot be changed while ${keyName("service.type")} is LoadBalancer`;
    const fix = "Set the type to ClusterIP in one update, and change the class in the next one";
    yield problem("service.loadBalancerClass", next.loadBalancerClass, rule, fix);
  }
  const [first, nextFirst] = [old?.ipFamilies?.[0], next?.ipFamilies?.[0]];
  if (first && nextFirst && first !== nextFirst) {
    const rule = "must begin with the same IP family as before, because Kubernetes cannot change it";
    yield problem("service.ipFamilies", next?.ipFamilies, rule, `Put ${first} first`);
  }
}

/** Services change before the members do, and stay changed if the update fails. */
function* earlyExposure(old: EtcdSpec, next: EtcdSpec): Iterable<ConfigProblem> {
  const { type, allowInsecure } = next.service ?? {};
  if (type && type !== old.service?.type && !allowInsecure && insecurity(old)) yield earlyExposureProblem(type);
}

/** While TLS stays on, an update can do one of three things: rotate, change certificates or CAs, or change the protocol. */
function* severalOperations(old: EtcdSpec, next: EtcdSpec, changes: FieldChange[]): Iterable<ConfigProblem> {
  const rule = "only one TLS reconfiguration operation is allowed at a time";
  const reissue = changes.find(isCertificateChange);
  const protocol = changes.find(isProtocolChange);
  const other = reissue ?? protocol;
  if (isRotation(old, next)) {
    const fix = `Rotate in one update and change ${keyName(configKey(other?.path ?? ""))} in another`;
    if (other) yield problem("tls.rotate", next.tls?.rotate, rule, fix);
  } else if (reissue && protocol) {
    yield problem(
      protocol.path,
      protocol.new,
      rule,
      `Change it in one update and ${keyName(configKey(reissue.path))} in another`,
    );
  }
}

/** Whether members with the old spec and members with the new spec can connect to each other. */
function haveCommonProtocol(old: EtcdSpec, next: EtcdSpec): boolean {
  const specs = [old, next];
  if (specs.every(({ extraArgs }) => extraArgs["tls-max-version"] !== "TLS1.2")) return true;
  if (specs.some(({ tls }) => tls?.minVersion === "TLS1.3")) return false;
  // Without a list, Go's own selection applies, which has a suite in common with every list.
  const [before = [], after = []] = specs.map(({ tls }) => tls?.cipherSuites ?? []);
  return before.length === 0 || after.length === 0 || before.some((suite) => after.includes(suite));
}

/** During the rolling restart, the leader's heartbeats must be frequent enough for both the old and the new timeout. */
function* mixedElectionTimes(old: EtcdSpec, next: EtcdSpec): Iterable<ConfigProblem> {
  const [before, after] = [electionTimes(old), electionTimes(next)];
  const heartbeat = Math.max(before.heartbeat, after.heartbeat);
  const election = Math.min(before.election, after.election);
  // No member can have started with these timings, so there is nothing to disrupt.
  const neverRan = 5 * before.heartbeat > before.election;
  if (2 * heartbeat <= election || Math.max(old.replicas, next.replicas) === 1 || neverRan) return;
  const rule = `would leave members with a heartbeat interval of ${heartbeat}ms and others with an election timeout of ${election}ms during the rolling restart, and one late heartbeat could start an election`;
  const fix =
    "Make two updates: to raise both, the election timeout first; to lower both, the heartbeat interval first";
  yield problem(...electionKey(next), rule, fix);
}

/** Members read the allowed names only at startup, but load new certificates immediately. */
function* mixedAllowedNames(old: EtcdSpec, next: EtcdSpec): Iterable<ConfigProblem> {
  const wrongBefore = [...allowedNameProblems(old.extraArgs, old)].map(({ path }) => path);
  const mixed = [...allowedNameProblems(old.extraArgs, next), ...allowedNameProblems(next.extraArgs, old)];
  const values = new Map(mixed.map(({ path, value }) => [path, value]));
  for (const [path, value] of values) {
    if (wrongBefore.includes(path)) continue;
    const rule =
      "and the names in the certificates must not change together: during the rolling restart, members would reject each other or pulumi-etcd";
    const fix = "Make three updates: allow the old and the new name, change the certificate, then drop the old name";
    yield { path, value, rule, fix };
  }
}

/** An update presents the client certificate of the previous Secret until every member has restarted. */
function* namesWithOtherSecret({ tls: old }: EtcdSpec, { tls: next }: EtcdSpec): Iterable<ConfigProblem> {
  const [before, after] = [old!.client.allowedNames, next!.client.allowedNames];
  if (!after || certificateOf(old, "client")?.secretName === certificateOf(next, "client")?.secretName) return;
  // Every list admits the certificate that the package has requested for a list.
  if (before && (!old!.secrets || before.every((name) => after.includes(name)))) return;
  const rule =
    "cannot admit fewer clients while the client certificate moves to another Secret: restarted members could refuse pulumi-etcd";
  const fix = `Make two updates: change the certificates with ${before ? "the previous list" : "`any`"} here, and the list before or after that`;
  yield problem("tls.client.allowedNames", after, rule, fix);
}

/** With rotationPolicy Never, cert-manager cannot change the key, and never issues the certificate. */
function* keptKeys(old: EtcdSpec, next: EtcdSpec): Iterable<ConfigProblem> {
  for (const { alias, privateKey: key, secretName } of ownCertificates(next.tls)) {
    const before = certificateOf(old.tls, alias);
    if (!before || key.rotationPolicy !== "Never" || before.secretName !== secretName) continue;
    const field = (["algorithm", "size"] as const).find((name) => before.privateKey[name] !== key[name]);
    if (!field) continue;
    const rule = "cannot be changed while rotationPolicy is Never, because the key is kept";
    const fix = `Set rotationPolicy to Always, or ${field} back to ${JSON.stringify(before.privateKey[field])}`;
    yield problem(`${leafPath(alias)}.privateKey.${field}`, key[field], rule, fix);
  }
}

function sourceKey({ tls }: EtcdSpec): string {
  return tls!.issuerRef && !tls!.issuer ? "issuerRef" : certificateSource(tls!);
}

/** The old source keeps writing to its Secrets until the update ends, and then they are deleted. */
function* keptSecrets(old: EtcdSpec, next: EtcdSpec): Iterable<ConfigProblem> {
  const [from, to] = [certificateSource(old.tls!), certificateSource(next.tls!)];
  if (from === to) return;
  const taken = ownCertificates(old.tls).map(({ secretName }) => secretName);
  for (const { alias, secretName } of ownCertificates(next.tls)) {
    if (!taken.includes(secretName)) continue;
    const rule = `must change together with the source of certificates (${keyName("tls")}.${sourceKey(old)} before, ${keyName("tls")}.${sourceKey(next)} now), because the old source writes to this Secret until the update ends`;
    yield problem(`${leafPath(alias)}.secretName`, secretName, rule, "Choose another name, or remove the key");
  }
}

/** The issuer of `tls.issuer` is deleted with the key of its CA, whatever else refers to it. */
function* deletedIssuer({ tls: old }: EtcdSpec, { tls: next }: EtcdSpec): Iterable<ConfigProblem> {
  if (!old?.issuer || !next || old.issuer.generation === next.issuer?.generation) return;
  const references: [path: string, ref: IssuerRef | undefined][] = [
    ["tls.issuerRef", next.issuerRef],
    ["tls.issuer.issuerRef", next.issuer?.issuerRef],
    ...ownCertificates(next).map(({ alias, issuerRef }): [string, IssuerRef | undefined] => [
      `${leafPath(alias)}.issuerRef`,
      issuerRef,
    ]),
  ];
  const [path] = references.find(([, ref]) => same(ref, old.issuerRef)) ?? [];
  if (path === undefined) return;
  const rule = `must not be the issuer that ${keyName("tls.issuer")} has created, because the update deletes it with the key of its CA`;
  const fix = `Keep ${keyName("tls.issuer")} as it was, or name another issuer`;
  yield problem(`${path}.name`, old.issuerRef!.name, rule, fix);
}
