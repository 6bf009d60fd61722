/**
 * A driver is a small application around a block of docs/clients.md. Its arguments are a URL and a folder of certificates.
 * It holds a leased key below /orders/held/, writes /orders/busy, and watches that key and /orders/quiet. It prints `KEY VERSION`
 * for each event, `wrote` or `failed ...` for each write, and `lost ...` if its library gives up a lease or a watch.
 */
import { cpSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { repository } from "../harness/cluster/environment";
import { yielding } from "../harness/program/command";
import { guideBlock } from "./guide";
import { run } from "./run";

/** The folder of tools/clients/libraries.ts. */
const LIBRARIES = process.env.PULUMI_ETCD_CLIENT_LIBRARIES;

export const LANGUAGES = ["Go", "Node", "Java", "Python"] as const;
export type Language = (typeof LANGUAGES)[number];

export function withoutLibraries(): string | undefined {
  return LIBRARIES ? undefined : "only `make test-e2e SUITE=applications` on the local cluster installs the libraries";
}

export async function buildGo(folder: string, program: string): Promise<void> {
  // With the flags of the example's build, its compiled packages are used again.
  const flags = ["-trimpath", "-buildvcs=false", "-gcflags=all=-dwarf=false"];
  await run(...yielding(["env", "CGO_ENABLED=0", "go", "build", "-C", folder, ...flags, "-o", program]));
}

/** These two need no fetched library. They also know the variables ONLY_WATCH and LEASE_SECONDS. */
export async function buildGoAndNodeDrivers(folder: string): Promise<Record<"Go" | "Node", string[]>> {
  const file = (name: string): string => join(folder, name);
  cpSync(join(__dirname, "drivers"), folder, { recursive: true });
  writeFileSync(file("guide.go"), `package main\n${guideBlock("Go")}`);
  writeFileSync(file("guide.mjs"), guideBlock("Node"));
  // Node does not run TypeScript below node_modules, where a copy would be.
  symlinkSync(join(repository, "examples/application/node/failover.mts"), file("failover.mts"));
  symlinkSync(join(repository, "node_modules"), file("node_modules"));
  for (const name of ["go.mod", "go.sum", "leader.go"])
    cpSync(join(repository, "examples/application/go", name), file(name));
  await buildGo(folder, "driver");
  return { Go: [file("driver")], Node: [process.execPath, file("main.mjs")] };
}

/** Builds the drivers in a new folder, and returns their commands. */
export async function buildDrivers(folder: string): Promise<Record<Language, string[]>> {
  const file = (name: string): string => join(folder, name);
  const goAndNode = await buildGoAndNodeDrivers(folder);
  writeFileSync(file("Etcd.java"), guideBlock("Java"));
  writeFileSync(file("guide.py"), guideBlock("Python"));
  const classes = ["-cp", `${folder}:${LIBRARIES}/java/*`];
  await run(...yielding(["javac", ...classes, file("Etcd.java"), file("Main.java")]));
  return {
    ...goAndNode,
    // The optimizing compiler would take the CPU from the members.
    Java: ["java", "-XX:TieredStopAtLevel=1", ...classes, "Main"],
    Python: ["env", `PYTHONPATH=${LIBRARIES}/python`, "python3", file("main.py")],
  };
}
