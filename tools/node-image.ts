import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { hash } from "./cache.ts";
import type { Image } from "./images.ts";

/** Stands in for the image of examples/tutorial/pod.yaml, under its name, so that this file works on any cluster. */
export function nodeImage(): Image {
  return {
    name: "docker.io/library/node:slim",
    key: hash(process.version, readFileSync(import.meta.filename)),
    binaries: nodeBinaries("usr/local/bin/node"),
    config: { Cmd: ["node"] },
  };
}

/** This machine's Node at a path of an image, and the libraries that it is linked to. */
export function nodeBinaries(path: string): Image["binaries"] {
  const linked = execFileSync("ldd", [process.execPath], { encoding: "utf8" }).matchAll(/(?:(\S+) => )?(\/\S+)/g);
  // An image has no ld.so.cache, so libraries go where the loader always looks. The loader itself keeps its path.
  const libraries = linked.map(([, name, file = ""]) => [name ? resolve("/usr/lib", name) : file, file]);
  return { [path]: process.execPath, ...Object.fromEntries(libraries) };
}
