import { join } from "node:path";
import ts from "typescript";
import { forbidden } from "../../../.dependency-cruiser.cjs";
import { plainSpec, Scenario } from "../../simulation/world";

const PROBE = join(__dirname, "../../../engine/probe.ts");

const ALLOWED = ['kube.delete("v1", "Secret", "data", "db")', "kube.apply(object)", "members.setTemplate(object)"];
const FORBIDDEN = [
  "kube.evict",
  "kube.deletePod",
  ...["Pod", "PersistentVolumeClaim", "StatefulSet", "PetSet", "Namespace"].map(
    (kind) => `kube.delete("v1", "${kind}", "data", "db")`,
  ),
  'kube.delete("v1", object.kind, "data", "db")',
  "kube.apply({ ...object, spec: { replicas: 0 } })",
  "members.setTemplate({ ...object, spec: { replicas: 0 } })",
  "members.restart",
  ...["retire", "uninstall", "release", "wipe"].map((name) => `hosts.${name}`),
];

/** A file of the engine that tries each call. Jest checks no types, so `implements` alone would show nothing. */
const LINES = [
  'import type * as ports from "./ports";',
  'import type { KubeObject } from "../manifests";',
  "declare const { kube, hosts, members }: ports.KubePorts & ports.HostsPorts, object: KubeObject;",
  'type All = Required<ports.KubePorts & import("./ports/stopping").StoppingKubePorts & import("./ports/deleting").DeletingKubePorts>;',
  ...ALLOWED,
  ...FORBIDDEN,
];

let program: ts.Program;
beforeAll(() => {
  const options = { strict: true, noEmit: true, types: [], lib: ["lib.es2023.d.ts"], module: ts.ModuleKind.CommonJS };
  const host = ts.createCompilerHost(options);
  const { readFile, fileExists } = host;
  host.readFile = (path) => (path === PROBE ? LINES.join("\n") : readFile(path));
  // The ports need no library, and these would take most of the time.
  host.fileExists = (path) => !path.includes("node_modules") && fileExists(path);
  program = ts.createProgram([PROBE], options, host);
}, 120_000);

test("the types of the ports have no call that stops a member or deletes its data", () => {
  const file = program.getSourceFile(PROBE);
  const refused = program
    .getSemanticDiagnostics(file)
    .map(({ start }) => LINES[file.getLineAndCharacterOfPosition(start).line]);
  expect(refused).toEqual(FORBIDDEN);
}, 120_000);

test("the lint keeps these calls to their functions", () => {
  const users = (path) => forbidden.find(({ to, severity }) => to.path === path && severity === "error").from.pathNot;
  expect(users("engine/ports/stopping.ts")).toEqual([
    "^engine/adapters/",
    "engine/members/stop/stop-member.ts",
    "engine/applications/evictions.ts",
  ]);
  expect(users("engine/ports/deleting.ts")).toEqual(["^engine/adapters/", "engine/data/deletion/delete-data.ts"]);
});

test("each simulated port has all methods of the real one", async () => {
  const checker = program.getTypeChecker();
  const all = checker.getTypeAtLocation(program.getSourceFile(PROBE).statements.find(ts.isTypeAliasDeclaration));
  // The port `tls` exists only beside real connections, and the engine itself adds `reads`.
  const ports = all.getProperties().filter(({ name }) => !["tls", "reads"].includes(name));
  const methods = ports.flatMap((port) =>
    checker
      .getTypeOfSymbol(port)
      .getProperties()
      .map(({ name }) => [port.name, name]),
  );
  const simulated = await new Scenario(plainSpec()).faults.run(async (given) => given);
  expect(methods).toContainEqual(["kube", "evict"]);
  expect(methods.filter(([port, name]) => typeof simulated[port][name] !== "function")).toEqual([]);
}, 120_000);
