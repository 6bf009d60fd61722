/**
 * A driver is a small application around a file of examples/clients. Its arguments are a URL and a folder of certificates.
 * It holds a leased key below /orders/held/, writes /orders/busy, and watches that key and /orders/quiet. It prints `KEY VERSION`
 * for each event, `wrote` or `failed ...` for each write, and `lost ...` if its library gives up a lease or a watch.
 */
import { cpSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { repository } from "../harness/cluster/environment";
import { yielding } from "../harness/program/command";
import { run } from "./run";

/** The folder of tools/clients/libraries.ts. */
const LIBRARIES = process.env.PULUMI_ETCD_CLIENT_LIBRARIES;

const example = (name: string): string => join(repository, "examples/clients", name);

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
  cpSync(example("connect.go"), file("guide.go"));
  // A link, so that its imports are resolved in the repository.
  symlinkSync(example("connect.mjs"), file("guide.mjs"));
  for (const name of ["go.mod", "go.sum", "leader.go"])
    cpSync(join(repository, "examples/application/go", name), file(name));
  await buildGo(folder, "driver");
  return { Go: [file("driver")], Node: [process.execPath, file("main.mjs")] };
}

/** Builds the drivers in a new folder, and returns their commands. */
export async function buildDrivers(folder: string): Promise<Record<Language, string[]>> {
  const file = (name: string): string => join(folder, name);
  const goAndNode = await buildGoAndNodeDrivers(folder);
  cpSync(example("Etcd.java"), file("Etcd.java"));
  cpSync(example("connect.py"), file("guide.py"));
  const classes = ["-cp", `${folder}:${LIBRARIES}/java/*`];
  await run(...yielding(["javac", ...classes, file("Etcd.java"), file("Main.java")]));
  return {
    ...goAndNode,
    // The optimizing compiler would take the CPU from the members.
    Java: ["java", "-XX:TieredStopAtLevel=1", ...classes, "Main"],
    Python: ["env", `PYTHONPATH=${LIBRARIES}/python`, "python3", file("main.py")],
  };
}
