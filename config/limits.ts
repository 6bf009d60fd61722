const [KiB, MiB] = [1024, 1024 ** 2];

/** The table in docs/reference/limits.md has these, in this order. Sizes are in bytes. */
export const LIMITS = {
  configSize: 4 * MiB,
  lockSize: 32 * MiB,
  certificateSize: MiB,
  timelineSize: 64 * MiB,
  depth: 64,
  // A lock file has the config inside of other objects.
  jsonDepth: 100,
  // The YAML parser compares every key of a map with every other.
  entries: 20_000,
  clients: 200,
  users: 1000,
  permissions: 10_000,
  cas: 200,
  // After an interrupted CA rotation, the trust bundle's ConfigMap may hold four copies.
  caSize: 240 * KiB,
  // Linux starts no program with an argument or a variable of 128 KiB.
  flagSize: 100 * KiB,
};

export function sizeText(bytes: number): string {
  return bytes % MiB === 0 ? `${bytes / MiB} MiB` : `${Math.ceil(bytes / KiB)} KiB`;
}

export function jsonSize(value: unknown): number {
  return Buffer.byteLength(JSON.stringify(value));
}
