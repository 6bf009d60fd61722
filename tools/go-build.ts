import {
  chmodSync,
  cpSync,
  globSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { output } from "./command.ts";
import { link } from "./files.ts";
import { explainGo } from "./go-errors.ts";
import type { GoTool } from "./go-tool-list.ts";
import { type Edit, edited } from "./source-edits.ts";
import type { Progress } from "./work-list.ts";

export const modulesRoot = join(import.meta.dirname, "modules");

/** Large packages, mostly generated, in which the tools spend no time. Optimizing them would take longer than it ever saves. */
const UNOPTIMIZED = [
  "k8s.io/client-go/informers",
  "k8s.io/client-go/listers",
  "k8s.io/client-go/kubernetes",
  "k8s.io/client-go/applyconfigurations",
  "sigs.k8s.io/gateway-api",
  "sigs.k8s.io/kustomize",
  "helm.sh",
  "github.com/cert-manager",
  "github.com/quic-go",
  "github.com/go-git",
  "github.com/hashicorp",
  "github.com/pulumi/pulumi/pkg/v3/cmd",
  "github.com/pulumi/pulumi/pkg/v3/codegen",
  "github.com/pulumi/pulumi/sdk/v3/go/pulumi",
  "github.com/pulumi/pulumi-cloud-sdk",
  "github.com/pulumi/pulumi-terraform-bridge",
];

export function flags(tool: GoTool): string[] {
  const variables = Object.entries(tool.variables ?? {}).map(([name, value]) => `-X ${name}=${value}`);
  // Debug information takes a tenth of the compiler's time, and nobody debugs these binaries.
  const withoutDebugging = "-gcflags=all=-dwarf=false";
  const unoptimized = UNOPTIMIZED.map((path) => `-gcflags=${path}/...=-dwarf=false -N -l`);
  return [
    "-trimpath",
    "-buildvcs=false",
    withoutDebugging,
    ...unoptimized,
    "-ldflags",
    ["-s -w", ...variables].join(" "),
  ];
}

/**
 * Fetches and copies everything that the build needs, and returns the folder of the source. Each step downloads the
 * modules that it needs, because Go's module cache may be empty. The source is a copy, so that the repository stays
 * clean.
 */
export async function prepare(tool: GoTool, folder: string): Promise<string> {
  const source = join(folder, "source");
  cpSync(join(modulesRoot, tool.module ?? tool.name), source, { recursive: true });
  for (const { module, into, files } of tool.copies ?? []) {
    const from = await moduleFolder(source, module);
    for (const [file, name] of Object.entries(files)) {
      copyWritable(join(from, file), join(into === "source" ? source : folder, name));
    }
  }
  await changeDependencies(tool, source);
  return source;
}

/** Builds the source of `prepare`, and deletes it. */
export async function compile(tool: GoTool, folder: string, source: string, progress?: Progress): Promise<void> {
  const bin = join(folder, "bin");
  const packages = Object.keys(tool.packages);
  const due = await dueWork(tool, source);
  const left = (): number => [...due.values()].reduce((sum, weight) => sum + weight, 0);
  const all = left();
  // With several packages, Go writes to a folder, and names each binary after its package.
  await go(source, ["build", "-v", ...flags(tool), "-o", `${bin}/`, ...packages], (line) => {
    const isPackage = due.delete(line);
    if (isPackage) progress?.(1 - left() / all);
    return isPackage;
  });
  for (const [path, name] of Object.entries(tool.packages)) {
    renameSync(join(bin, nameOfBinary(path, source)), join(bin, name));
  }
  for (const [name, others] of Object.entries(tool.names ?? {})) {
    for (const other of others) link(join(bin, name), join(bin, other));
  }
  // Scripts in Go's module cache are not executable.
  for (const name of readdirSync(bin)) chmodSync(join(bin, name), 0o755);
  rmSync(source, { recursive: true, force: true });
}

/** The packages that are not in Go's cache, each with a weight: compiling takes longer the more a package imports. */
async function dueWork(tool: GoTool, source: string): Promise<Map<string, number>> {
  const format = "{{if .Stale}}{{.ImportPath}} {{len .Deps}}{{end}}";
  const listed = await go(source, ["list", "-deps", ...flags(tool), "-f", format, ...Object.keys(tool.packages)]);
  return new Map([...listed.matchAll(/^(\S+) (\d+)$/gm)].map(([, path = "", count]) => [path, 300 + Number(count)]));
}

/** Go's name for the binary of a package: the last part of its path that is not a version. */
function nameOfBinary(path: string, source: string): string {
  const whole = path === "." ? moduleName(source) : path;
  return basename(/\/v\d+$/.test(whole) ? dirname(whole) : whole);
}

function moduleName(source: string): string {
  return /^module (\S+)$/m.exec(readFileSync(join(source, "go.mod"), "utf8"))?.[1] as string;
}

/** The folder of a dependency in Go's module cache, after downloading it if necessary. */
async function moduleFolder(source: string, module: string): Promise<string> {
  return JSON.parse(await go(source, ["mod", "download", "-json", module])).Dir;
}

/**
 * Replaces modules by changed copies. A stub replaces a package that is not needed and has large dependencies, such as
 * a cloud SDK. An edit makes a module compatible with newer versions of its dependencies.
 */
async function changeDependencies(tool: GoTool, source: string): Promise<void> {
  const stubs = tool.stubs ? globSync("stubs/**/*.go", { cwd: source }).map((file) => dirname(file)) : [];
  const changed = new Map<string, string>();
  const change = async (module: string) => {
    const copy = join(source, "changed", module);
    if (!changed.has(module)) copyWritable(await moduleFolder(source, module), copy);
    changed.set(module, copy);
    return copy;
  };
  for (const stub of new Set(stubs)) {
    const path = stub.slice("stubs/".length);
    const module = (await go(source, ["list", "-find", "-f", "{{.Module.Path}}", path])).trim();
    const target = join(await change(module), path.slice(module.length));
    for (const file of goFiles(target)) rmSync(file);
    for (const file of goFiles(join(source, stub))) cpSync(file, join(target, basename(file)));
  }
  for (const each of tool.edits ?? []) edit(join(await change(each.module), each.file), each);
  rmSync(join(source, "stubs"), { recursive: true, force: true });
  // Last, so that the steps above use the original modules.
  const replace = [...changed.keys()].map((module) => `-replace=${module}=./changed/${module}`);
  if (replace.length > 0) await go(source, ["mod", "edit", ...replace]);
}

function goFiles(folder: string): string[] {
  return globSync("*.go", { cwd: folder }).map((name) => join(folder, name));
}

function edit(file: string, change: Edit): void {
  const text = edited(readFileSync(file, "utf8"), change);
  if (text === undefined)
    throw new Error(`${file} does not contain ${JSON.stringify(change.from)}: update the edits of this tool`);
  writeFileSync(file, text);
}

/** Copies files without tests, and makes them writable, because Go's module cache is read-only. */
function copyWritable(from: string, to: string): void {
  cpSync(from, to, { recursive: true, filter: (path) => !/\/testdata$|_test\.go$/.test(path) });
  const paths = statSync(to).isDirectory() ? globSync("**", { cwd: to }).map((path) => join(to, path)) : [];
  for (const path of [to, ...paths]) chmodSync(path, statSync(path).mode | 0o200);
}

/** Runs Go with the user's caches and proxy, but without settings that change the result. */
async function go(cwd: string, args: string[], takeLine?: (line: string) => boolean): Promise<string> {
  // GOGC: use more memory, and less time for garbage collection.
  const env = { ...process.env, CGO_ENABLED: "0", GOFLAGS: "", GOWORK: "off", GOGC: "400" };
  try {
    return await output("go", args, { cwd, env, takeLine });
  } catch (error) {
    throw explainGo(error as Error);
  }
}
