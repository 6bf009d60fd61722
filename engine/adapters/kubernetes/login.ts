import { readFileSync } from "node:fs";
import { isIP } from "node:net";
import { checkServerIdentity, getCACertificates } from "node:tls";
import type { User } from "@kubernetes/client-node";
import type { Authenticator } from "@kubernetes/client-node/dist/auth.js";
import { KubeError } from "./error";
import { type ExecPlugin, invalid, type KubeCluster, type KubeUser } from "./kubeconfig-file";
import { LOGIN_MINUTES, promptingPlugin } from "./login-plugin";

export interface TlsSettings {
  ca?: string | undefined;
  allowPartialTrustChain?: boolean;
  cert?: string | undefined;
  key?: string | undefined;
  servername?: string | undefined;
  rejectUnauthorized?: false;
  checkServerIdentity?: typeof checkServerIdentity;
}

export type Headers = Record<string, string | string[]>;

export interface Credentials extends TlsSettings {
  headers: Headers;
}

/** The credentials of a kubeconfig's user. Files are read for each request, because other programs renew them. */
export class Login {
  /** Shows what a credential plugin asks the user to do. */
  prompt: (line: string) => void = () => {};
  #plugin: Promise<Authenticator> | undefined;
  #asking: Promise<Credentials> | undefined;

  constructor(
    private readonly cluster: KubeCluster,
    private readonly user: KubeUser,
  ) {}

  /** Concurrent requests share one run of the plugin, which may open a browser. */
  credentials(): Promise<Credentials> {
    this.#asking ??= this.#ask().finally(() => {
      this.#asking = undefined;
    });
    return this.#asking;
  }

  /** Called after a 401. Returns whether the next credentials may be different. */
  renew(): boolean {
    if (!this.#asking) this.#plugin = undefined;
    return Boolean(this.user.exec ?? this.user["auth-provider"] ?? this.user.tokenFile);
  }

  async #ask(): Promise<Credentials> {
    const { cluster, user } = this;
    const authorization = authorizationOf(user);
    const credentials: Credentials = {
      // As in kubectl, every CA certificate in the kubeconfig is a trust anchor. If there is none, the system CAs are
      // used.
      ca: caOf(cluster) ?? systemCas(),
      allowPartialTrustChain: true,
      cert: pem("client-certificate", user["client-certificate-data"], user["client-certificate"]),
      key: pem("client-key", user["client-key-data"], user["client-key"]),
      ...expectedName(cluster["tls-server-name"]),
      ...(cluster["insecure-skip-tls-verify"] === true && { rejectUnauthorized: false }),
      headers: { ...impersonation(user), ...(authorization && { Authorization: authorization }) },
    };
    if (authorization || !(user.exec ?? user["auth-provider"])) return credentials;
    const exec = user.exec && withRequest(user.exec, cluster);
    const asked: User = { name: "user", exec, authProvider: user["auth-provider"] };
    this.#plugin ??= pluginFor(asked, (line) => this.prompt(`${exec?.command ?? "login"}: ${line}`));
    await (await this.#plugin).applyAuthentication(asked, credentials).catch((error: Error) => {
      // A JSON parse error quotes the output, which may contain a token.
      const said =
        error instanceof SyntaxError ? "its output is not JSON" : error.message.trim() || "it gave no reason";
      const detail = `the credential plugin ${exec?.command ?? "of the kubeconfig"} has failed, or has not ended within ${LOGIN_MINUTES} minutes: ${said}`;
      throw new KubeError({
        reason: "Login",
        server: cluster.server,
        verb: "log in",
        object: "as the kubeconfig's user",
        detail,
      });
    });
    return credentials;
  }
}

/** The options for `tls-server-name`. As in Go, an IP address is verified, but not sent: Node refuses that. */
function expectedName(name: string | undefined): TlsSettings {
  if (!name) return {};
  if (!isIP(name)) return { servername: name };
  return { servername: "", checkServerIdentity: (_, certificate) => checkServerIdentity(name, certificate) };
}

/** The credential plugins for the auth providers that Kubernetes 1.26 removed. */
const SUCCESSORS: Record<string, string> = { azure: "kubelogin", gcp: "gke-gcloud-auth-plugin" };

/** Imports each plugin from its own module, because the whole client library takes longer to load than everything else. */
async function pluginFor(user: User, prompt: (line: string) => void): Promise<Authenticator> {
  const loaders: (() => Promise<Authenticator>)[] = [
    () => promptingPlugin(prompt),
    async () => new (await import("@kubernetes/client-node/dist/file_auth.js")).FileAuth(),
    async () => new (await import("@kubernetes/client-node/dist/oidc_auth.js")).OpenIDConnectAuth(),
  ];
  for (const load of loaders) {
    const plugin = await load();
    if (plugin.isAuthProvider(user)) return plugin;
  }
  const name = String(user.authProvider?.name);
  const plugin = SUCCESSORS[name] ?? "a credential plugin";
  throw invalid(`the kubeconfig's auth-provider "${name}" is not supported: as for kubectl, use ${plugin} in "exec"`);
}

function pem(field: string, data: string | undefined, path: string | undefined): string | undefined {
  if (data) return Buffer.from(data, "base64").toString();
  try {
    return path ? readFileSync(path, "utf8") : undefined;
  } catch (error) {
    throw unreadable(field, path!, `cannot be read: ${(error as NodeJS.ErrnoException).code}`);
  }
}

/** Matches PEM, base64-encoded PEM, a JWT, or anything as long as a key. */
const CONTENT = /\n|-----BEGIN|LS0tLS1CRUdJT|eyJ[\w-]+\.eyJ|[^/\\]{256}/;

/** The error quotes the path, unless somebody has put the credential itself in its place. */
function unreadable(field: string, path: string, why: string): KubeError {
  const fault = CONTENT.test(path) ? "must be the path of a file, not its content" : `${path} ${why}`;
  return invalid(`the kubeconfig's ${field} ${fault}`);
}

function caOf(cluster: KubeCluster): string | undefined {
  return pem("certificate-authority", cluster["certificate-authority-data"], cluster["certificate-authority"]);
}

let system: string | undefined;

function systemCas(): string {
  system ??= [...new Set([...getCACertificates("default"), ...getCACertificates("system")])].join("\n");
  return system;
}

function authorizationOf(user: KubeUser): string | undefined {
  const { username, password = "" } = user;
  const token = tokenOf(user);
  if (token) return `Bearer ${token}`;
  return username ? `Basic ${Buffer.from(`${username}:${password}`).toString("base64")}` : undefined;
}

/** As in client-go, the token file takes precedence over `token` as long as it is readable. */
function tokenOf({ token, tokenFile: path }: KubeUser): string | undefined {
  if (!path) return token;
  try {
    const read = readFileSync(path, "utf8").trim();
    if (read === "") throw new Error("it is empty");
    return read;
  } catch (error) {
    if (token) return token;
    throw unreadable("tokenFile", path, `has no token: ${(error as Error).message}`);
  }
}

function impersonation(user: KubeUser): Headers {
  const extra = Object.entries(user["as-user-extra"] ?? {});
  return {
    ...(user.as && { "impersonate-user": user.as }),
    ...(user["as-uid"] && { "impersonate-uid": user["as-uid"] }),
    ...(user["as-groups"] && { "impersonate-group": user["as-groups"] }),
    ...Object.fromEntries(extra.map(([key, values]) => [`impersonate-extra-${encodeURIComponent(key)}`, values])),
  };
}

/** Adds the request that kubectl sends to a credential plugin, and the client library does not. */
function withRequest(exec: ExecPlugin, cluster: KubeCluster): ExecPlugin {
  const { "certificate-authority": _, extensions, ...fields } = cluster;
  const ca = caOf(cluster);
  const info = {
    ...fields,
    "certificate-authority-data": ca && Buffer.from(ca).toString("base64"),
    config: extensions?.find(({ name }) => name === "client.authentication.k8s.io/exec")?.extension,
  };
  const request = {
    apiVersion: exec.apiVersion ?? "client.authentication.k8s.io/v1",
    kind: "ExecCredential",
    spec: { interactive: false, cluster: exec.provideClusterInfo ? info : undefined },
  };
  return { ...exec, env: [...(exec.env ?? []), { name: "KUBERNETES_EXEC_INFO", value: JSON.stringify(request) }] };
}
