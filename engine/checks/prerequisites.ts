import { type CodedProblem, codedProblem, type EtcdSpec, missingProblem } from "../../config";
import { POD_MONITOR, PROMETHEUS_RULE, WORKLOAD_API_VERSION } from "../../manifests";
import { issueDeadlineMs } from "../certificates";
import { type Cluster, isOnKubernetes, type KubeCluster } from "../cluster";
import { expected } from "../ports";
import { sourceOf } from "../sources";
import { checkPermissions } from "./permissions";
import { missingPolicy } from "./placement-policy";
import { checkBackupPlace } from "./snapshot-place";

/**
 * Checks whether the Kubernetes cluster can run the spec: it answers, the user has the permissions, the API server knows
 * the workload's kind, and the certificate source is usable. Returns all problems.
 */
export async function checkPrerequisites(cluster: KubeCluster, previous?: EtcdSpec): Promise<CodedProblem[]> {
  const { spec } = cluster;
  await cluster.ports.kube.ping();
  // Removing TLS or changing the certificate source also requires permissions for the old objects.
  const permissions = await checkPermissions(cluster, previous?.tls);
  if (permissions.length > 0) return permissions;
  return [
    ...(await checkWorkloadKind(cluster)),
    ...(await checkMonitoring(cluster)),
    ...(await checkBackupPlace(cluster)),
    ...(await sourceOf(spec).problems(cluster, previous)),
  ];
}

/**
 * The prerequisites that do not exist yet, if there are no other problems. If a program creates its own hosts, issuer,
 * Secrets or cert-manager, they do not exist during the preview.
 */
export async function missingPrerequisites(cluster: Cluster): Promise<CodedProblem[]> {
  if (!isOnKubernetes(cluster)) return unreadyHosts(cluster);
  const problems = await checkPrerequisites(cluster);
  return problems.every(({ missing }) => missing)
    ? [...problems, ...(await missingObjects(cluster)), ...(await missingPolicy(cluster))]
    : [];
}

/** Whether the problem is a missing object that is not needed to plan the members' steps. */
export function isNeededLater({ path, missing }: CodedProblem, { backup }: EtcdSpec): boolean {
  return missing === true && /^etcd:(monitoring|backup)\./.test(path) && !backup?.restore;
}

/** Other missing objects that the config names and that planning must read. */
async function missingObjects(cluster: KubeCluster): Promise<CodedProblem[]> {
  const { auth, tls, namespace } = cluster.spec;
  const named = (tls?.trustedCAs ?? []).flatMap((ca, index) => {
    const path = `tls.trustedCAs[${index}]`;
    if ("pem" in ca) return [];
    return [
      "secret" in ca
        ? { path, kind: "Secret", name: ca.secret.name }
        : { path, kind: "ConfigMap", name: ca.configMap.name },
    ];
  });
  if (auth) named.push({ path: "auth.secretName", kind: "Secret", name: auth.secretName });
  if (auth?.jwt) named.push({ path: "auth.jwt.secretName", kind: "Secret", name: auth.jwt.secretName });
  const found = await Promise.all(named.map(({ kind, name }) => cluster.get("v1", kind, name)));
  return named
    .filter((_, index) => !found[index])
    .map(({ path, kind, name }) =>
      missingProblem(path, undefined, `${kind} ${namespace}/${name} does not exist`, "Create it"),
    );
}

/** A new host has no SSH server or etcd binary until its first boot has finished. */
async function unreadyHosts({ platform }: Cluster): Promise<CodedProblem[]> {
  try {
    await platform.members.ping();
    return [];
  } catch (error) {
    const rule = expected(error, "no-answer", "other").message.replaceAll("\n", "; ");
    const fix = "Wait until the hosts have started";
    return [{ ...codedProblem("ETCD_HOST_UNREACHABLE", "hosts", undefined, rule, fix), missing: true }];
  }
}

/**
 * Waits for what the program has just created, such as a host that is still starting, or an issuer that cert-manager has
 * not processed yet.
 */
export async function awaitPrerequisites(cluster: Cluster): Promise<void> {
  const { ports, spec } = cluster;
  const { name: what, code } = cluster.platform.prerequisites;
  let reported: string | undefined;
  const look = async () => {
    const missing = await missingPrerequisites(cluster);
    if (missing.length === 0) return { done: undefined };
    const reason = missing.map(({ rule }) => rule).join("; ");
    if (reason !== reported) ports.report.progress?.(`waiting for ${what}: ${reason}`);
    reported = reason;
    return reason;
  };
  await cluster.wait(code, what, look, {
    deadlineMs: issueDeadlineMs(spec),
    intervalMs: 1000,
    explainsItself: true,
  });
}

async function checkWorkloadKind({ ports, spec }: KubeCluster): Promise<CodedProblem[]> {
  const { kind } = spec.workload;
  if (await ports.kube.serves(WORKLOAD_API_VERSION[kind], kind)) return [];
  const rule = `the cluster does not serve ${WORKLOAD_API_VERSION[kind]} ${kind}: its CustomResourceDefinition is not installed`;
  const fix = "Install KubeDB's PetSet operator with its CRDs, or use the workload StatefulSet";
  return [missingProblem("workload", kind, rule, fix)];
}

async function checkMonitoring({ ports, spec }: KubeCluster): Promise<CodedProblem[]> {
  const kinds = { podMonitor: POD_MONITOR, rules: PROMETHEUS_RULE } as const;
  const problems = (["podMonitor", "rules"] as const).map(async (key): Promise<CodedProblem[]> => {
    const { apiVersion, kind } = kinds[key];
    if (!spec.monitoring?.[key] || (await ports.kube.serves(apiVersion, kind))) return [];
    const rule = `the cluster does not serve ${apiVersion} ${kind}: its CustomResourceDefinition is not installed`;
    const fix = "Install the Prometheus Operator, or leave the key out";
    return [missingProblem(`monitoring.${key}`, undefined, rule, fix)];
  });
  return (await Promise.all(problems)).flat();
}
