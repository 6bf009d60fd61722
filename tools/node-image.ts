import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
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
  const libraries = execFileSync("ldd", [process.execPath], { encoding: "utf8" }).match(/\/\S+/g) ?? [];
  return { [path]: process.execPath, ...Object.fromEntries(libraries.map((library) => [library, library])) };
}
