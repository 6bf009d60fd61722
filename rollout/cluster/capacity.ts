import { chosenFlags, type EtcdSpec } from "../../config";

const DEFAULT_QUOTA = 2 * 1024 ** 3;

/** Above this part of the quota or volume, the next writes could fill it. */
export const FULL = 0.9;

/** The size of the database at which members of this spec accept no more writes, in bytes. */
export function quotaOf(spec: EtcdSpec): number {
  const quota = Number(chosenFlags(spec)["quota-backend-bytes"] ?? 0);
  // To etcd, 0 means its default, and less means no limit.
  return quota < 0 ? Number.POSITIVE_INFINITY : quota || DEFAULT_QUOTA;
}

/** A size for people, such as `2.1 GiB`. */
export function bytes(size: number): string {
  const units = ["B", "KiB", "MiB", "GiB"];
  const exponent = Math.min(Math.floor(Math.log2(Math.max(size, 1)) / 10), units.length - 1);
  const value = size / 1024 ** exponent;
  return `${value < 10 && exponent > 0 ? value.toFixed(1) : Math.round(value)} ${units[exponent]}`;
}
