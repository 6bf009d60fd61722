import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { repository } from "./cluster/clone.ts";
import { report } from "./progress.ts";

/**
 * Draws the modules of the code, from the code itself, into docs/internals/architecture.md. With a folder as
 * argument, such as a checkout of an earlier commit, the picture of its modules is printed instead.
 */

interface SourceFile {
  source: string;
  dependencies: { resolved: string }[];
}

interface Module {
  name: string;
  /** Modules that it imports from. */
  uses: Set<string>;
}

const FOLDERS = ["config", "manifests", "engine", "components", "construct", "commands"];
const DOCUMENT = join(repository, "docs/internals/architecture.md");

function modulesOf(folder: string): Module[] {
  const args = [...FOLDERS, "--no-config", "--ts-config", "tsconfig.json", "--ts-pre-compilation-deps"];
  const cruise = spawnSync(join(repository, "node_modules/.bin/depcruise"), [...args, "--output-type", "json"], {
    cwd: folder,
    encoding: "utf8",
    maxBuffer: 1e9,
  });
  const { modules: files } = JSON.parse(cruise.stdout) as { modules: SourceFile[] };
  const modules = new Map<string, Module>();
  for (const { source, dependencies } of files) {
    const name = moduleOf(source);
    if (!name) continue;
    const part = modules.get(name) ?? { name, uses: new Set() };
    modules.set(name, part);
    for (const { resolved } of dependencies) {
      const used = moduleOf(resolved);
      if (used && used !== name) part.uses.add(used);
    }
  }
  return [...modules.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** The folder below `engine`, and elsewhere the folder at the top. */
function moduleOf(file: string): string | undefined {
  const [top = "", next = "", ...deeper] = file.split("/");
  if (!FOLDERS.includes(top) || !file.endsWith(".ts")) return undefined;
  return top === "engine" && next !== "ports" && deeper.length > 0 ? `${top}/${next}` : top;
}

/** A Mermaid graph. Imports that follow from others are left out: they would hide the order. */
function picture(modules: Module[]): string[] {
  // `engine` itself has only its index and the ports, which every module of the engine uses.
  const shown = modules.filter(({ name }) => name !== "engine");
  const uses = new Map(shown.map((part) => [part.name, expanded(part, shown)]));
  const reaches = (from: string, to: string): boolean =>
    [...(uses.get(from) ?? [])].some((next) => next === to || reaches(next, to));
  const id = (name: string) => name.replaceAll("/", "_");
  return [
    "```mermaid",
    "flowchart TD",
    ...shown.map(({ name }) => `  ${id(name)}["${name}"]`),
    ...shown.flatMap(({ name }) => {
      const used = [...uses.get(name)!];
      const direct = used.filter((to) => !used.some((other) => other !== to && reaches(other, to)));
      return direct.map((to) => `  ${id(name)} --> ${id(to)}`);
    }),
    "```",
  ];
}

/** From outside, the engine's door leads to what drivers call. From within, `engine` is the ports. */
function expanded({ name: from, uses }: Module, shown: Module[]): Set<string> {
  const isShown = (name: string) => shown.some((part) => part.name === name);
  const door = from.startsWith("engine/") ? [] : ["engine/driver"];
  return new Set([...uses].flatMap((name) => (isShown(name) ? name : door)).filter(isShown));
}

/** Replaces what stands between the markers of a section. */
function fill(text: string, section: string, lines: string[]): string {
  const [begin, end] = [`<!-- ${section}: written by make architecture -->`, `<!-- end of ${section} -->`];
  const [from, to] = [text.indexOf(begin), text.indexOf(end)];
  if (from < 0 || to < 0) throw new Error(`${DOCUMENT} has no section ${section}`);
  return `${text.slice(0, from + begin.length)}\n\n${lines.join("\n")}\n\n${text.slice(to)}`;
}

const [folder] = process.argv.slice(2);
if (folder) process.stdout.write(`${picture(modulesOf(resolve(folder))).join("\n")}\n`);
else {
  const text = readFileSync(DOCUMENT, "utf8");
  writeFileSync(DOCUMENT, fill(text, "rooms", picture(modulesOf(repository))));
  report("docs/internals/architecture.md has the modules as they are in the code");
}
