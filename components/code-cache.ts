import { accessSync, constants, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { createRequire, Module } from "node:module";
import { dirname } from "node:path";
import { runInThisContext, Script } from "node:vm";
import { crc32 } from "node:zlib";

/** The cache holds the functions that have run by then. Pulumi kills its providers, so there is no last moment to save it. */
const SAVE_AFTER_MS = [500, 1000, 2000];

const CHECKSUM_BYTES = 4;

/**
 * Loads a CommonJS file as `require` would, but with the bytecode of an earlier run, which it keeps beside the file. If it
 * cannot, it leaves the file to `require`.
 *
 * Node's own compile cache lacks the functions that V8 compiles at their first call, and is written only by processes that exit.
 */
export function preload(file: string): void {
  const source = mayCache() ? readIfThere(file) : undefined;
  if (!source) return;
  const load = createRequire(file);
  if (load.cache[file]) return;
  const cache = `${file}.cache`;
  const cachedData = bytecodeOf(source, readIfThere(cache));
  const script = new Script(Module.wrap(source.toString()), { filename: file, cachedData });
  const module = Object.assign(new Module(file), { filename: file, loaded: true });
  script.runInThisContext()(module.exports, load, module, file, dirname(file));
  load.cache[file] = module;
  if ((cachedData && !script.cachedDataRejected) || !isWritable(dirname(file))) return;
  for (const ms of SAVE_AFTER_MS) setTimeout(() => save(cache, source, script.createCachedData()), ms).unref();
}

/** A test runner has its own globals, and its own `require` for mocks. */
function mayCache(): boolean {
  return !process.env.NODE_DISABLE_COMPILE_CACHE && runInThisContext("Object") === Object;
}

/** V8 rejects the bytecode of another Node, but runs damaged bytecode, and that of any source of the same length. */
function bytecodeOf(source: Buffer, saved: Buffer | undefined): Buffer | undefined {
  const bytecode = saved?.subarray(CHECKSUM_BYTES);
  return bytecode && saved?.subarray(0, CHECKSUM_BYTES).equals(checksum(source, bytecode)) ? bytecode : undefined;
}

function checksum(source: Buffer, bytecode: Buffer): Buffer {
  const sum = Buffer.alloc(CHECKSUM_BYTES);
  sum.writeUInt32BE(crc32(bytecode, crc32(source)));
  return sum;
}

function save(cache: string, source: Buffer, bytecode: Buffer): void {
  const part = `${cache}.${process.pid}`;
  try {
    try {
      writeFileSync(part, Buffer.concat([checksum(source, bytecode), bytecode]));
      renameSync(part, cache);
    } finally {
      rmSync(part, { force: true });
    }
  } catch {
    // A full disk must not end an update.
  }
}

function readIfThere(file: string): Buffer | undefined {
  try {
    return readFileSync(file);
  } catch {
    return undefined;
  }
}

function isWritable(folder: string): boolean {
  try {
    accessSync(folder, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
