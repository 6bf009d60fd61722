import { UserError } from "./errors.ts";

/** `make test-pairs` runs each value of a feature together with each value of every other feature. */
export const FEATURES = {
  source: ["tls.issuer", "tls.issuerRef", "tls.ca", "tls.secrets"],
  auth: ["no-users", "users", "JWT"],
  workload: ["StatefulSet", "PetSet"],
  etcd: ["3.5", "3.6", "3.7"],
  operation: ["new-CA", "scale", "replace", "restore", "recover"],
} as const;

export type Value<Feature extends keyof typeof FEATURES> = (typeof FEATURES)[Feature][number];

/** One etcd cluster, and the operations that it goes through. */
export interface Row {
  number: number;
  source: Value<"source">;
  auth: Value<"auth">;
  workload: Value<"workload">;
  etcd: Value<"etcd">;
  operations: Value<"operation">[];
  /** The number of members at the creation. `scale` ends with three. `replace` and `recover` need three. */
  replicas: 1 | 3;
}

/** No table is smaller: each source needs three clusters, one for each kind of users, and all five operations. */
const TABLE: [Row["source"], Row["auth"], Row["workload"], Row["etcd"], Row["replicas"], ...Row["operations"]][] = [
  ["tls.issuer", "no-users", "StatefulSet", "3.5", 3, "recover"],
  ["tls.issuer", "users", "StatefulSet", "3.6", 3, "replace"],
  ["tls.issuer", "JWT", "PetSet", "3.7", 1, "restore", "scale", "new-CA"],
  ["tls.issuerRef", "no-users", "StatefulSet", "3.6", 1, "restore", "scale", "new-CA"],
  ["tls.issuerRef", "users", "PetSet", "3.7", 3, "recover"],
  ["tls.issuerRef", "JWT", "PetSet", "3.5", 3, "replace"],
  ["tls.ca", "no-users", "PetSet", "3.7", 3, "replace"],
  ["tls.ca", "users", "PetSet", "3.5", 1, "restore", "scale", "new-CA"],
  ["tls.ca", "JWT", "StatefulSet", "3.6", 3, "recover"],
  ["tls.secrets", "no-users", "StatefulSet", "3.5", 3, "new-CA", "replace"],
  ["tls.secrets", "users", "PetSet", "3.6", 3, "recover", "restore"],
  ["tls.secrets", "JWT", "StatefulSet", "3.7", 3, "scale"],
];

export const ROWS: Row[] = TABLE.map(([source, auth, workload, etcd, replicas, ...operations], index) => {
  return { number: index + 1, source, auth, workload, etcd, replicas, operations };
});

export function valuesOf({ source, auth, workload, etcd, operations }: Row): string[] {
  return [source, auth, workload, etcd, ...operations];
}

/** The rows that have any of the numbers or values in a list such as `2,JWT`. An empty list selects all. */
export function selectRows(list: string): Row[] {
  const words = list.split(/[\s,]+/).filter(Boolean);
  const has = (row: Row, word: string): boolean => word === String(row.number) || valuesOf(row).includes(word);
  const unknown = words.find((word) => !ROWS.some((row) => has(row, word)));
  if (unknown) {
    const values = Object.values(FEATURES).flat().join(", ");
    throw new UserError(
      `ROWS has "${unknown}", which selects no row. Use numbers from 1 to ${ROWS.length}, or ${values}`,
    );
  }
  return ROWS.filter((row) => words.length === 0 || words.some((word) => has(row, word)));
}
