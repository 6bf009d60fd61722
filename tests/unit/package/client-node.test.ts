import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";

const ROOT = join(__dirname, "../../..");

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "pulumi-etcd-login-"));
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Logs in with the compiled package in a process of its own, where Node itself resolves the library's files. */
function logIn(user: object, before = "", env: NodeJS.ProcessEnv = {}): { header?: string; prompts: string[] } {
  const script = `
    const { Login } = (require("node:child_process"), ${before || 0}, require("./dist/engine/adapters/kubernetes/login"));
    const login = new Login({ server: "https://127.0.0.1:1", "certificate-authority-data": "eA==" }, ${JSON.stringify(user)});
    const prompts = [];
    login.prompt = (line) => prompts.push(line);
    login.credentials().then(({ headers }) => console.log(JSON.stringify({ header: headers.Authorization, prompts })));`;
  const options = { cwd: ROOT, env: { ...process.env, ...env }, encoding: "utf8", stdio: "pipe" } as const;
  return JSON.parse(execFileSync(process.execPath, ["-e", script], options));
}

function file(name: string, content: string): string {
  writeFileSync(join(folder, name), content);
  chmodSync(join(folder, name), 0o755);
  return join(folder, name);
}

const jwt = `e30.${Buffer.from('{"exp":32503680000}').toString("base64url")}.e30`;

test("the library still has the file and the class of the auth provider oidc", () => {
  expect(logIn({ "auth-provider": { name: "oidc", config: { "id-token": jwt } } }).header).toBe(`Bearer ${jwt}`);
});

test.each([
  ["azure", "kubelogin"],
  ["gcp", "gke-gcloud-auth-plugin"],
  ["openstack", "a credential plugin"],
])("the auth provider %s, which kubectl lacks too, is an error that recommends %s", (name, plugin) => {
  expect(() => logIn({ "auth-provider": { name, config: { "access-token": "stored" } } })).toThrow(
    `auth-provider "${name}" is not supported: as for kubectl, use ${plugin} in "exec"`,
  );
});

test("it still has those for a token in a file", () => {
  const config = { tokenFile: file("token", "read") };
  expect(logIn({ "auth-provider": { name: "tokenFile", config } }).header).toBe("Bearer read");
});

test("it still starts credential plugins with the function that the package gives it", () => {
  const plugin = `console.error("enter the code"); setTimeout(() => console.log('{"status":{"token":"new"}}'), 2500)`;
  expect(logIn({ exec: { command: process.execPath, args: ["-e", plugin] } })).toEqual({
    header: "Bearer new",
    prompts: [expect.stringContaining("enter the code")],
  });
});

// Only the platform's name and the command interpreter are stand-ins.
test("on Windows, a credential plugin that is a .cmd file is started by the command interpreter", () => {
  file("login.cmd", "@echo off");
  const comspec = file("cmd", `#!/bin/sh\nprintf '%s\\n' "$@" > "$0.args"\necho '{"status":{"token":"cmd"}}'\n`);
  const windows = 'Object.defineProperty(process, "platform", { value: "win32" })';
  const user = { exec: { command: "login", args: ["a&b"] } };
  const PATHEXT = [".exe", ".cmd"].join(delimiter);
  expect(logIn(user, windows, { PATH: folder, PATHEXT, comspec }).header).toBe("Bearer cmd");
  expect(readFileSync(`${comspec}.args`, "utf8")).toMatch(/^\/c\n"".*login\.cmd" "a&b""$/m);
});
