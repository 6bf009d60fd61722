/** Above this fraction of the quota or volume, the next writes could fill it. */
export const FULL = 0.9;

/** A human-readable size, such as `2.1 GiB`. */
export function bytes(size: number): string {
  const units = ["B", "KiB", "MiB", "GiB"];
  const exponent = Math.min(Math.floor(Math.log2(Math.max(size, 1)) / 10), units.length - 1);
  const value = size / 1024 ** exponent;
  return `${value < 10 && exponent > 0 ? value.toFixed(1) : Math.round(value)} ${units[exponent]}`;
}
