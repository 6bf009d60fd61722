import { existsSync } from "node:fs";
import { delimiter, resolve } from "node:path";
import { inUrl } from "../../../config";
import { expandHome } from "../home";
import { ApiServer } from "./api-server";
import {
  invalid,
  type KubeCluster,
  type KubeconfigFile,
  type KubeUser,
  parseKubeconfig,
  readKubeconfig,
} from "./kubeconfig-file";
import { proxyFor } from "./proxy";

/** Which Kubernetes cluster to use, and as which user. */
export interface ClusterAccess {
  /**
   * Path of a kubeconfig file, several paths joined as in `KUBECONFIG`, or the content of a kubeconfig (YAML or JSON).
   * Default, as for kubectl: the files in `KUBECONFIG`, else `~/.kube/config`, else the service account of the pod that
   * this process runs in.
   */
  kubeconfig?: string;
  /** Context of the kubeconfig. Default: its current context. */
  context?: string;
  /** Cluster of the kubeconfig. Default: the context's cluster. */
  cluster?: string;
}

/**
 * Reads the kubeconfig.
 *
 * @throws KubeError with reason `Kubeconfig` if there is no kubeconfig, if it cannot be read, or if it does not have
 * the wanted context or cluster. The message never quotes the kubeconfig, which contains credentials.
 */
export function loadKubeConfig(access: ClusterAccess, env: NodeJS.ProcessEnv = process.env): ApiServer {
  const { cluster, user } = select(access, env);
  return new ApiServer(withRoute(cluster, env), user);
}

/** The kubeconfig entry of the selected cluster. Throws like `loadKubeConfig`. */
export function activeCluster(access: ClusterAccess): KubeCluster {
  return select(access, process.env).cluster;
}

function select(access: ClusterAccess, env: NodeJS.ProcessEnv): { cluster: KubeCluster; user: KubeUser } {
  // As in kubectl, the first file that defines a name, or a current context, wins.
  const files = readAll(access, env);
  const current = access.context || files.map((file) => file["current-context"]).find(Boolean);
  const { context } = named(
    "context",
    current,
    files.flatMap(({ contexts }) => contexts ?? []),
  );
  const { name, cluster } = named(
    "cluster",
    access.cluster || context?.cluster || "",
    files.flatMap(({ clusters }) => clusters ?? []),
  );
  if (!cluster?.server) throw invalid(`the kubeconfig's cluster "${name}" has no server`);
  const user = files.flatMap(({ users }) => users ?? []).find((each) => each.name === context?.user)?.user;
  return { cluster, user: user ?? {} };
}

export function serverFor(access: ClusterAccess | ApiServer): ApiServer {
  return access instanceof ApiServer ? access : loadKubeConfig(access);
}

function named<T extends { name: string }>(kind: string, wanted: string | undefined, all: T[]): T {
  const found = all.find(({ name }) => name === wanted);
  if (found) return found;
  const lack = wanted === undefined ? "sets no current-context" : `has no ${kind} "${wanted}"`;
  throw invalid(
    `the kubeconfig ${lack}; its ${kind}s: ${[...new Set(all.map(({ name }) => name))].join(", ") || "none"}`,
  );
}

function readAll(access: ClusterAccess, env: NodeJS.ProcessEnv): KubeconfigFile[] {
  const given = access.kubeconfig?.trim();
  // Like Pulumi's provider, try a single file first: its name may contain the delimiter, as an EKS cluster's ARN does.
  if (given && existsSync(expandHome(given, env))) return [readKubeconfig(expandHome(given, env))];
  if (given && isBase64(given)) throw invalid("the kubeconfig is encoded in base64, but must be YAML, JSON or a path");
  if (given && isContent(given)) return [parseKubeconfig("the kubeconfig given as text", () => given)];
  const list = given || env.KUBECONFIG;
  if (!list) return [readDefault(env)];
  const paths = list
    .split(delimiter)
    .filter(Boolean)
    .map((path) => expandHome(path, env));
  // Like kubectl, skip files that do not exist.
  const found = paths.filter((path) => existsSync(path));
  if (found.length === 0) throw invalid(`no kubeconfig file at ${paths.map((path) => resolve(path)).join(", ")}`);
  return found.map(readKubeconfig);
}

function readDefault(env: NodeJS.ProcessEnv): KubeconfigFile {
  const path = expandHome("~/.kube/config", env);
  if (existsSync(path)) return readKubeconfig(path);
  if (env.KUBERNETES_SERVICE_HOST) return inPod(env);
  throw invalid(`no kubeconfig: KUBECONFIG is not set, ${path} does not exist, and this process does not run in a pod`);
}

function inPod({
  KUBERNETES_SERVICE_HOST: host = "",
  KUBERNETES_SERVICE_PORT: port = "443",
}: NodeJS.ProcessEnv): KubeconfigFile {
  const [name, folder] = ["inCluster", "/var/run/secrets/kubernetes.io/serviceaccount"];
  return {
    "current-context": name,
    contexts: [{ name, context: { cluster: name, user: name } }],
    clusters: [
      { name, cluster: { server: `https://${inUrl(host)}:${port}`, "certificate-authority": `${folder}/ca.crt` } },
    ],
    users: [{ name, user: { tokenFile: `${folder}/token` } }],
  };
}

function withRoute(cluster: KubeCluster, env: NodeJS.ProcessEnv): KubeCluster {
  const server = (cluster.server.includes("://") ? cluster.server : `https://${cluster.server}`).replace(/\/$/, "");
  return { ...cluster, server, "proxy-url": cluster["proxy-url"] || proxyFor(server, env) };
}

/** Some cloud providers return the kubeconfig in base64. */
function isBase64(text: string): boolean {
  return /^[\w+/=\s-]+$/.test(text) && Buffer.from(text, "base64").includes("clusters");
}

/** Errors quote paths, so anything that may contain credentials must not be treated as a path. */
function isContent(text: string): boolean {
  return /\n|^[{["]|^apiVersion:|: |":|[^/\\]{256}/.test(text);
}
