import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import ts from "typescript";

/** Names that users can depend on, by the place that has them. Spaces separate them. */
export type Surface = Record<string, string>;

type Names = Record<string, string[]>;

interface Manifest {
  exports: Record<string, { types?: string }>;
  bin?: Record<string, string>;
}

interface Schema {
  properties?: Record<string, Schema>;
  items?: Schema;
  anyOf?: Schema[];
  oneOf?: Schema[];
  enum?: unknown[];
}

/** The surface of the built package in a folder. */
export function surfaceOf(root: string): Surface {
  const load = createRequire(join(root, "package.json"));
  const manifest = load("./package.json") as Manifest;
  const { jsonSchema, hostsSchema } = load("./dist/config");
  const all: Names = {
    ...declarations(root, manifest),
    "keys on Kubernetes": keysOf(jsonSchema()),
    "keys on hosts": keysOf(hostsSchema()),
    ...Object.fromEntries(
      Object.entries(manifest.bin ?? {}).map(([command, file]) => [
        command,
        flagsOf(join(root, file, "../command.js")),
      ]),
    ),
  };
  return Object.fromEntries(Object.entries(all).map(([place, names]) => [place, names.join(" ")]));
}

/** What each entry point exports, and the fields of the main one's types and of `cost`. */
function declarations(root: string, { exports }: Manifest): Names {
  const entries = Object.entries(exports).flatMap(([path, { types }]) =>
    types ? [[path, join(root, types)] as const] : [],
  );
  const options = { module: ts.ModuleKind.Node16, types: [], noResolve: true, lib: ["lib.es5.d.ts"] };
  // Without other packages: their types take long to read, and their fields are not ours.
  const program = ts.createProgram(ts.sys.readDirectory(join(root, "dist"), [".d.ts"]), options);
  const checker = program.getTypeChecker();
  const exported = (file: string) =>
    checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)!)!);
  const fields = (symbol: ts.Symbol) =>
    checker
      .getDeclaredTypeOfSymbol(symbol)
      .getProperties()
      .filter(isPublic)
      .map(({ name }) => name);
  const cost = exported(join(root, "dist/engine/plan/cost.d.ts")).filter(({ name }) => name === "Cost");
  const types = [...exported(join(root, exports["."]!.types!)), ...cost];
  return Object.fromEntries([
    ...entries.map(([path, file]) => [join("pulumi-etcd", path), exported(file).map(({ name }) => name)]),
    ...types.map((symbol) => [symbol.name, fields(symbol)] as const).filter(([, names]) => names.length > 0),
  ]);
}

function isPublic({ valueDeclaration }: ts.Symbol): boolean {
  return !valueDeclaration || !(ts.getCombinedModifierFlags(valueDeclaration) & ts.ModifierFlags.Private);
}

/** Paths of keys, and `path=value` for each value of a choice. */
function keysOf({ properties = {}, items, anyOf = [], oneOf = [], enum: values = [] }: Schema, path = ""): string[] {
  const inner = [
    ...Object.entries(properties).flatMap(([key, schema]) => keysOf(schema, path ? `${path}.${key}` : key)),
    ...[items ?? [], anyOf, oneOf].flat().flatMap((schema) => keysOf(schema, path)),
    ...values.map((value) => `${path}=${String(value).replaceAll(" ", ":")}`),
  ];
  return [...new Set([path, ...inner])].filter(Boolean);
}

/** From the options that the command gives to `parseArgs`: its help may list a flag that is gone. */
function flagsOf(file: string): string[] {
  const options = readFileSync(file, "utf8").matchAll(/([\w-]+)"?: \{ type: "(\w+)"(?:, short: "(\w)")?/g);
  return [...options].flatMap(([, name, type, short]) => [`--${name}:${type}`, ...(short ? [`-${short}`] : [])]);
}

/** The names of `released` that `present` lacks. */
export function removed(released: Surface, present: Surface): string[] {
  return Object.entries(released).flatMap(([place, names]) =>
    names
      .split(" ")
      .filter((name) => !present[place]?.split(" ").includes(name))
      .map((name) => `${place}: ${name}`),
  );
}
