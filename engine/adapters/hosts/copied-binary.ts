/**
 * The modification time that a copied etcd binary gets, in seconds since 1970, or undefined if the binary is not
 * copied. It is derived from the digest in the file name, so the time alone shows whether a file, or the executable of
 * a running process, is the copied one. Computing the digest at every check would take too long.
 */
export function stampOf(binary: string): string | undefined {
  const [, digits] = /\/pulumi-etcd\/etcd-([0-9a-f]{7})[0-9a-f]*$/.exec(binary) ?? [];
  return digits === undefined ? undefined : String(Number.parseInt(digits, 16));
}
