import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LOCKED } from "../../../construct/lock";
import type { KubeObject } from "../../../manifests";

const folder = mkdtempSync(join(tmpdir(), "locks-"));
afterAll(() => rmSync(folder, { recursive: true }));
let count = 0;

/** The props that render the others into a lock file of their own. */
export function newCluster(): { lock: string; new: true } {
  return { lock: join(folder, `${++count}.lock.json`), new: true };
}

/** Every new lock file has another id. */
export function withoutLockId(object: KubeObject): KubeObject {
  const { [LOCKED]: _, ...annotations } = object.metadata.annotations ?? {};
  return { ...object, metadata: { ...object.metadata, annotations } };
}
