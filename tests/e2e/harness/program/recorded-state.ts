import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { homedir, hostname } from "node:os";
import { dirname, join } from "node:path";
import { parse } from "yaml";
import {
  type RecordedResource,
  type RecordedState,
  SCRUBBED,
  SECRET_KEY,
  SECRET_MARK,
} from "../../../unit/components/recorded-state";
import { repository } from "../cluster/environment";
import type { Kube } from "../cluster/kube";
import { findSecrets, type SecretValue } from "../evidence/secret-scan";
import { lockedVersion } from "./locked";
import type { PulumiStack } from "./pulumi";

/** Fields of a resource in the fixtures, in this order. Timestamps and source positions are left out. */
const KEPT = [
  "urn",
  "type",
  "custom",
  "id",
  "inputs",
  "outputs",
  "parent",
  "dependencies",
  "propertyDependencies",
  "provider",
  "protect",
  "replacementTrigger",
] as const satisfies (keyof RecordedResource)[];

const PRIVATE_KEY = /-----BEGIN ([A-Z ]*PRIVATE KEY)-----.*?-----END \1-----/gs;

const PEM = /-----BEGIN ([A-Z ]+)-----.*?-----END \1-----/gs;

/** Sources of the package. They must be committed, so that a recorded state belongs to a commit. */
const SOURCES = [
  "index.ts",
  "components",
  "config",
  "manifests",
  "engine",
  "construct",
  "commands",
  "package.json",
  "package-lock.json",
];

interface Exported {
  deployment: { manifest: { version: string }; resources: RecordedResource[] };
}

/** The resources of a state, without secrets and without fields that no later release reads. */
export function scrubbed(resources: RecordedResource[]): RecordedResource[] {
  return resources.map((resource) => {
    const kept = KEPT.flatMap((field) => (resource[field] === undefined ? [] : [[field, clean(resource[field])]]));
    return Object.fromEntries(kept) as RecordedResource;
  });
}

function clean(value: unknown): unknown {
  if (typeof value === "string") return value.replace(PRIVATE_KEY, `-----BEGIN $1-----\n${SCRUBBED}\n-----END $1-----`);
  if (Array.isArray(value)) return value.map(clean);
  if (typeof value !== "object" || value === null) return value;
  if (SECRET_KEY in value && value[SECRET_KEY] === SECRET_MARK)
    return { [SECRET_KEY]: SECRET_MARK, ciphertext: SCRUBBED };
  // Field managers: longer than the object itself, and only the API server uses them.
  const fields = Object.entries(value).filter(([key]) => key !== "managedFields");
  return Object.fromEntries(fields.map(([key, inner]) => [key, clean(inner)]));
}

/** Throws if a text contains a secret, or a name of this machine. */
export function assertAnonymous(text: string, secrets: SecretValue[], names: string[]): void {
  // Certificates contain short names by chance.
  const readable = text.replace(PEM, "");
  const found = [
    ...findSecrets(text, secrets).map(({ secret, form }) => `${secret} (${form})`),
    ...names.filter((name) => hasWord(readable, name)),
  ];
  if (found.length > 0) throw new Error(`the state must not contain: ${found.join(", ")}`);
}

function hasWord(text: string, word: string): boolean {
  const literal = word.replace(/[^\w]/g, "\\$&");
  return new RegExp(`(?<![a-z0-9])${literal}(?![a-z0-9])`, "i").test(text);
}

/** Throws if the file exists: fixtures are never overwritten. */
export function assertNew(file: string): void {
  if (existsSync(file)) throw new Error(`${file} exists: record into another folder`);
}

/** Writes the state of a stack as a fixture for the tests of later releases. `kube`: undefined on hosts. */
export async function recordState(
  file: string,
  stack: Pick<PulumiStack, "saveConfig" | "exportState">,
  kube: Kube | undefined,
  secrets: SecretValue[],
): Promise<void> {
  assertNew(file);
  const { config } = parse(stack.saveConfig()) as Pick<RecordedState, "config">;
  const { deployment } = JSON.parse(await stack.exportState()) as Exported;
  const state: RecordedState = {
    recordedWith: { ...(await recordedWith(kube)), pulumi: deployment.manifest.version },
    config,
    resources: scrubbed(deployment.resources),
  };
  writeAnonymous(file, `${JSON.stringify(state, undefined, 2)}\n`, kube, secrets);
}

/** Writes a lock file of `pulumi-etcd-update`, and the props of its app, into a folder for the tests of later releases. */
export function recordLock(folder: string, lock: string, props: object, kube: Kube, secrets: SecretValue[]): void {
  assertNew(folder);
  assertCommitted();
  writeAnonymous(join(folder, "etcd.lock.json"), lock, kube, secrets);
  writeAnonymous(join(folder, "props.json"), `${JSON.stringify(props, undefined, 2)}\n`, kube, secrets);
}

function writeAnonymous(file: string, text: string, kube: Kube | undefined, secrets: SecretValue[]): void {
  assertAnonymous(text, secrets, [repository, homedir(), hostname(), ...(kube ? [serverOf(kube)] : [])]);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}

function serverOf(kube: Kube): string {
  return new URL(kube.config.getCurrentCluster()?.server ?? "").hostname;
}

function assertCommitted(): void {
  const changed = output("git", "status", "--porcelain", "--", ...SOURCES);
  if (changed) throw new Error(`commit these files first, so that the state belongs to a commit:\n${changed}`);
}

async function recordedWith(kube: Kube | undefined): Promise<Record<string, string>> {
  assertCommitted();
  const { version } = JSON.parse(readFileSync(join(repository, "package.json"), "utf8")) as { version: string };
  const packages = ["@pulumi/pulumi", "@pulumi/kubernetes", "@pulumi/tls"];
  return {
    commit: output("git", "rev-parse", "--short", "HEAD"),
    release: version,
    ...Object.fromEntries(packages.map((name) => [name, lockedVersion(name)])),
    node: process.version,
    ...(kube && { kubernetes: await kube.serverVersion() }),
  };
}

function output(command: string, ...args: string[]): string {
  const { status, stdout, stderr } = spawnSync(command, args, { cwd: repository, encoding: "utf8" });
  if (status !== 0) throw new Error(`${command} ${args.join(" ")}: ${stderr}`);
  return stdout.trim();
}
