import { generateKeyPairSync, sign } from "node:crypto";
import type { EtcdUser } from "../../writer/config";
import { putUserSecret } from "../cluster/user-secret";
import { etcdctl, type Reachable } from "../load/etcdctl";
import type { Scenario } from "../scenario";

const ROOT: EtcdUser = { name: "root", password: "correct-horse-battery-staple" };
const APP: EtcdUser = { name: "app", password: "only-my-own-keys-please" };

/** The user without a password, and the name of its entry in `tls.clients`. */
export const BY_CERTIFICATE = "orders";

/** Configures authentication with root and two users, each with a prefix. Clients that write sign in with a password. */
export async function addUsers(scenario: Scenario): Promise<void> {
  const { kube, namespace, stack } = scenario;
  for (const user of [ROOT, APP]) await putUserSecret(kube, namespace, `user-${user.name}`, user);
  const users = [{ name: APP.name, secretName: `user-${APP.name}` }, { name: BY_CERTIFICATE }];
  await stack.set({
    "etcd:auth.secretName": `user-${ROOT.name}`,
    "etcd:auth.enabled": "true",
    "etcd:auth.users": JSON.stringify(users.map((user) => ({ ...user, permissions: [{ prefix: `/${user.name}/` }] }))),
  });
  scenario.user = ROOT;
}

export async function signTokens({ kube, namespace, stack }: Scenario): Promise<void> {
  const key = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ type: "pkcs8", format: "pem" });
  await kube.apply({ apiVersion: "v1", kind: "Secret", metadata: { name: "jwt", namespace }, stringData: { key } });
  await stack.set({ "etcd:auth.jwt.secretName": "jwt", "etcd:auth.jwt.key": "key" });
}

/** Each member alone, for a client that shows the certificate in this Secret. Default: that of root. */
export function eachMember(scenario: Scenario, secret?: string): Reachable[] {
  const { kube, namespace, folder, environment } = scenario;
  const clientSecrets = secret ? [secret] : scenario.clientSecrets;
  return scenario.members.map((member) => ({ kube, namespace, folder, environment, clientSecrets, members: [member] }));
}

/** Every member has the users of `addUsers`, and keeps them to their keys. `secret` has the certificate of `BY_CERTIFICATE`. */
export async function expectUsers(
  scenario: Scenario,
  secret: string | undefined,
  furtherUsers: string[] = [],
): Promise<void> {
  const listed = ["app", "orders", "root", ...furtherUsers].sort();
  const as = ({ name, password }: EtcdUser): string => `--user=${name}:${password}`;
  for (const member of eachMember(scenario, secret)) {
    const ctl = (...args: string[]): Promise<string> => etcdctl(member, "https", ...args);
    expect(await ctl(as(ROOT), "user", "list")).toBe(`${listed.join("\n")}\n`);
    expect(await ctl(as(APP), "put", "/app/1", "1")).toBe("OK\n");
    await expect(ctl(as(APP), "get", "/orders/1")).rejects.toThrow("permission denied");
    await expect(ctl(as({ ...APP, password: "wrong" }), "get", "/app/1")).rejects.toThrow("authentication failed");
    if (!secret) continue;
    expect(await ctl("put", "/orders/1", "1")).toBe("OK\n");
    await expect(ctl("get", "/app/1")).rejects.toThrow("permission denied");
  }
}

/** Every member accepts a token that was signed with the key of `signTokens`, and takes the user from it. */
export async function expectSignedTokens(scenario: Scenario): Promise<void> {
  const secret = await scenario.kube.get("v1", "Secret", "jwt", scenario.namespace);
  const key = Buffer.from((secret!.data as { key: string }).key, "base64");
  const revision = Number(/AuthRevision: (\d+)/.exec(await etcdctl(scenario, "https", "auth", "status"))?.[1]);
  const claims = { username: APP.name, revision, exp: Math.floor(Date.now() / 1000) + 300 };
  const parts = [{ alg: "RS256", typ: "JWT" }, claims].map((part) => Buffer.from(JSON.stringify(part)));
  const body = parts.map((part) => part.toString("base64url")).join(".");
  const token = `--auth-jwt-token=${body}.${sign("sha256", Buffer.from(body), key).toString("base64url")}`;
  for (const member of eachMember(scenario)) {
    expect(await etcdctl(member, "https", token, "put", "/app/1", "1")).toBe("OK\n");
    await expect(etcdctl(member, "https", token, "get", "/orders/1")).rejects.toThrow("permission denied");
  }
}
