import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { KubeError, loadKubeConfig } from "../../../../engine/adapters";

const serverOf = ({ address }) => address;

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "kubeconfig-"));
});

afterEach(() => rmSync(folder, { recursive: true, force: true }));

function content(names: string[], current?: string): string {
  return JSON.stringify({
    ...(current && { "current-context": current }),
    clusters: names.map((name) => ({ name, cluster: { server: `https://${name}:6443` } })),
    users: names.map((name) => ({ name, user: { token: `token-of-${name}` } })),
    contexts: names.map((name) => ({ name, context: { cluster: name, user: name } })),
  });
}

function file(name: string, text: string): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

test("accepts a kubeconfig as text, as a path and as a list of paths", () => {
  expect(serverOf(loadKubeConfig({ kubeconfig: content(["a"], "a") }))).toBe("https://a:6443");
  const a = file("a", content(["a"], "a"));
  const b = file("b", content(["b"], "b"));
  expect(serverOf(loadKubeConfig({ kubeconfig: b }))).toBe("https://b:6443");
  const list = [join(folder, "missing"), a, b].join(delimiter);
  expect(serverOf(loadKubeConfig({ kubeconfig: list }))).toBe("https://a:6443");
  expect(serverOf(loadKubeConfig({ kubeconfig: list, context: "b" }))).toBe("https://b:6443");
});

test("merges the files of KUBECONFIG like kubectl: the first file with a name wins", () => {
  const first = file("first", content(["a"]));
  const second = file("second", content(["a", "b"], "b").replace("https://a:6443", "https://shadowed:6443"));
  const env = { KUBECONFIG: [first, second].join(delimiter) };
  expect(serverOf(loadKubeConfig({}, env))).toBe("https://b:6443");
  expect(serverOf(loadKubeConfig({ context: "a" }, env))).toBe("https://a:6443");
});

test("`cluster` overrides the context's cluster", async () => {
  const config = loadKubeConfig({ kubeconfig: content(["a", "b"], "a"), cluster: "b" });
  expect(serverOf(config)).toBe("https://b:6443");
  expect((await config.login.credentials()).headers.Authorization).toBe("Bearer token-of-a");
});

test("errors name the available contexts, clusters and files", () => {
  const kubeconfig = content(["a", "b"], "a");
  expect(() => loadKubeConfig({ kubeconfig, context: "c" })).toThrow('no context "c"; its contexts: a, b');
  expect(() => loadKubeConfig({ kubeconfig, cluster: "c" })).toThrow('no cluster "c"; its clusters: a, b');
  expect(() => loadKubeConfig({ kubeconfig: content(["a"]) })).toThrow("sets no current-context");
  expect(() => loadKubeConfig({ kubeconfig: join(folder, "missing") })).toThrow(/no kubeconfig file at .*missing/);
  expect(() => loadKubeConfig({}, { KUBECONFIG: "missing" })).toThrow(`at ${join(process.cwd(), "missing")}`);
  expect(() => loadKubeConfig({}, { HOME: folder })).toThrow("KUBECONFIG is not set");
});

test("an error about an unreadable kubeconfig does not quote its credentials", () => {
  const broken = file("broken", "users:\n- name: a\n  user: {token: hunter2\n");
  const error = (() => {
    try {
      loadKubeConfig({ kubeconfig: broken });
    } catch (caught) {
      return caught as Error;
    }
  })();
  expect(error?.message).toMatch(/broken cannot be read: .* at line \d/);
  expect(error?.message).not.toContain("hunter2");
});

test("accepts a path with the delimiter in it", () => {
  const kubeconfig = file(`arn${delimiter}eks`, content(["a"], "a"));
  expect(serverOf(loadKubeConfig({ kubeconfig }))).toBe("https://a:6443");
});

test("an empty `cluster` counts as absent", () => {
  expect(serverOf(loadKubeConfig({ kubeconfig: content(["a"], "a"), cluster: "" }))).toBe("https://a:6443");
});

test.each([
  ["in base64", Buffer.from(content(["a"], "a")).toString("base64"), "is encoded in base64"],
  ["encoded as JSON twice", JSON.stringify(content(["a"], "a")), "not a kubeconfig"],
  ["in a list", `[${content(["a"], "a")}]`, "not a kubeconfig"],
  ["without its line breaks", "kind: Config users: - user: token: token-of-a", "invalid YAML"],
  [
    "with a number as its server",
    content(["a"], "a").replace('"https://a:6443"', "1"),
    "clusters[0].cluster.server must be",
  ],
])("a kubeconfig %s is refused without being quoted", (_, kubeconfig, says) => {
  expect(() => loadKubeConfig({ kubeconfig })).toThrow(says);
  expect(() => loadKubeConfig({ kubeconfig })).not.toThrow(/token-of-a|eyJ/);
});

const KEY = "-----BEGIN PRIVATE KEY-----\nhunter2\n-----END PRIVATE KEY-----\n";
const withUser = (user: object): string => content(["a"], "a").replace('{"token":"token-of-a"}', JSON.stringify(user));

test.each([
  ["client-key", "in PEM", KEY],
  ["client-key", "in base64", Buffer.from(KEY).toString("base64")],
  ["tokenFile", "a token", "eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJhIn0.hunter2"],
])("a %s that is %s instead of a path is not quoted", async (field, _, value) => {
  for (const kubeconfig of [withUser({ [field]: value }), file("config", withUser({ [field]: value }))]) {
    const asked = loadKubeConfig({ kubeconfig }).login.credentials();
    await expect(asked).rejects.toThrow(`the kubeconfig's ${field} must be the path of a file, not its content`);
    await expect(asked).rejects.not.toThrow(/hunter2|LS0t/);
  }
});

test("the path of a missing client key is shown", async () => {
  const kubeconfig = withUser({ "client-key": join(folder, "missing.key") });
  await expect(loadKubeConfig({ kubeconfig }).login.credentials()).rejects.toThrow(/client-key .*missing\.key/);
});

test("an error does not show the password in the server's URL", () => {
  const details = { reason: "Unreachable", verb: "get", object: "Pod", detail: "refused" } as const;
  const { message } = new KubeError({ ...details, server: "https://bob:hunter2@a:6443" });
  expect(message).toContain("API server https://a:6443:");
});
