import { quantityValue } from "../formats";
import type { ClusterConfig } from "../input";
import { memberHost } from "../names";
import { type ConfigProblem, joinPath, problem } from "../problems";
import { keyName } from "../terms";
import type { EtcdSpec } from "../types";
import { minorOf } from "../versions";
import { admissionProblems, admissionWarnings } from "./admission";
import { authProblems } from "./auth";
import { backupProblems } from "./backup";
import { dnsNameWarnings } from "./dns-names";
import { flagProblems } from "./etcd-flags";
import { insecureServiceProblems, serviceProblems } from "./exposure";
import { goVariableProblems } from "./go-variables";
import { migrationProblems } from "./migration";
import { monitoringProblems } from "./monitoring";
import { livenessProblems, podProblems } from "./pod";
import { podSpecProblems, podSpecWarnings } from "./pod-spec";
import { repeated } from "./repeated";
import { requestProblems } from "./restore";
import { riskyFlagProblems, riskyFlagWarnings } from "./risky-flags";
import { settingsProblems, settingsWarnings } from "./settings";
import { sizeProblems, sizeWarnings } from "./sizes";
import { tlsProblems } from "./tls";

/** Namespaces that exist in every Kubernetes cluster. */
export function isBuiltInNamespace(namespace: string): boolean {
  return namespace === "default" || namespace.startsWith("kube-");
}

/** Rules that involve more than one key. `spec` is the spec built from the config. */
export function* clusterProblems(config: ClusterConfig, spec: EtcdSpec): Iterable<ConfigProblem> {
  const { kind, podPlacementPolicy } = config.workload;
  const host = memberHost(spec, spec.replicas - 1);
  if (config.createNamespace && isBuiltInNamespace(spec.namespace)) {
    const rule = `must be false for the namespace ${spec.namespace}, which exists in every Kubernetes cluster`;
    yield problem("createNamespace", true, rule, "Remove it, or choose a namespace for this cluster");
  }
  if (host.length > 253) {
    const rule = `results in a member DNS name of ${host.length} characters; the limit is 253`;
    yield problem("clusterDomain", spec.clusterDomain, rule, `Shorten ${keyName("name")} or ${keyName("namespace")}`);
  }
  if (kind === "StatefulSet" && podPlacementPolicy !== undefined) {
    const fix = `Remove it, or set ${keyName("workload.kind")} to PetSet`;
    yield problem("workload.podPlacementPolicy", podPlacementPolicy, "cannot be combined with a StatefulSet", fix);
  }
  yield* limitProblems(spec);
  yield* sizeProblems(spec);
  yield* requestProblems(spec);
  yield* migrationProblems(spec);
  if (spec.pod) yield* podProblems(spec.pod, spec);
  yield* podSpecProblems(spec);
  if (spec.service) yield* serviceProblems(spec.service);
  yield* insecureServiceProblems(spec);
  yield* repeated("extraEnv", "name", spec.extraEnv, "Remove one of the two");
  yield* monitoringProblems(spec);
  yield* authProblems(spec);
  if (config.backup) yield* backupProblems(config.backup, spec);
  if (config.tls) yield* tlsProblems(config.tls, spec);
  yield* admissionProblems(spec);
  yield* flagProblems(spec, versionInTag(spec.image));
  yield* goVariableProblems(spec);
  yield* settingsProblems(config.settings, spec);
  yield* livenessProblems(spec);
  yield* riskyFlagProblems(spec);
  yield* imageProblems(config, spec);
  if (config.tls?.minVersion === "TLS1.3" && spec.extraArgs["tls-max-version"] === "TLS1.2") {
    const rule = `must not be older than ${keyName("tls.minVersion")}, which is TLS1.3: etcd would not start`;
    yield problem("extraArgs.tls-max-version", "TLS1.2", rule, "Remove one of the two");
  }
}

/** The API server rejects a limit below the request, but only in the middle of the update. */
function* limitProblems({ resources: { requests, limits } }: EtcdSpec): Iterable<ConfigProblem> {
  for (const [name, limit] of Object.entries(limits)) {
    const request = requests[name];
    if (request === undefined || quantityValue(request)! <= quantityValue(limit)!) continue;
    const rule = `must not be less than the request, which is ${request}`;
    yield problem(
      joinPath("resources.limits", name),
      limit,
      rule,
      `Raise the limit or lower ${keyName("resources.requests")}`,
    );
  }
}

/** The etcd version in an image's tag, such as 3.7.3 in `quay.io/coreos/etcd:v3.7.3`. */
export function versionInTag(image: string | undefined): string | undefined {
  return /:v?(\d+\.\d+\.\d+)(?:-[\w.-]+)?(?:@.*)?$/.exec(image ?? "")?.[1];
}

/** The version decides which flags are valid and which updates are possible, so it is never guessed. */
function* imageProblems({ image, version }: ClusterConfig, spec: EtcdSpec): Iterable<ConfigProblem> {
  const tagged = versionInTag(image);
  if (image !== undefined && tagged === undefined && version === undefined) {
    const rule = `is required, because the image's tag does not contain an etcd version: ${image}`;
    yield problem("version", undefined, rule, "Set it to the image's etcd version");
  }
  if (tagged !== undefined && minorOf(tagged) !== minorOf(spec.version)) {
    const rule = `has etcd ${tagged}, but ${keyName("version")} is ${spec.version}: both must have the same minor version`;
    yield problem(
      "image",
      image,
      rule,
      `Remove ${keyName("version")} if the image is right. Otherwise change or remove ${keyName("image")}`,
    );
  }
}

/** Valid but risky settings. */
export function* warnings(spec: EtcdSpec): Iterable<ConfigProblem> {
  const { replicas, version, image, tls } = spec;
  if (replicas % 2 === 0) {
    const rule = `gives the same fault tolerance as ${spec.hosts ? "" : `${keyName("replicas")} = `}${replicas - 1}, because an even number of members needs a larger majority`;
    yield problem(
      spec.hosts ? "hosts.length" : "replicas",
      replicas,
      rule,
      `Choose ${replicas - 1} or ${replicas + 1}`,
    );
  }
  const tagged = versionInTag(image);
  if (tagged !== undefined && tagged !== version) {
    const rule = `differs from the version in the image's tag, ${tagged}`;
    yield problem("version", version, rule, `Remove ${keyName("version")} if the tag is right`);
  }
  yield* podSpecWarnings(spec);
  yield* settingsWarnings(spec);
  yield* riskyFlagWarnings(spec);
  yield* sizeWarnings(spec);
  yield* admissionWarnings(spec);
  // On hosts, the spec has directories instead of certificates.
  if (!spec.hosts) yield* dnsNameWarnings(tls);
  if (tls?.client.alsoPlaintext) {
    const rule = "plaintext clients on port 2379 are not encrypted and need no certificate";
    yield problem("tls.client.alsoPlaintext", true, rule, "Remove it when every client has moved");
  }
  if (tls?.client.auth === "none" && !spec.auth?.enabled) {
    const rule = "anyone who can reach port 2379 has access, unless etcd's own authentication is enabled";
    yield problem("tls.client.auth", "none", rule, "Set it to required, or enable etcd's authentication");
  }
}
