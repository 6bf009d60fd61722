import { seconds } from "../../e2e/harness/reports/rows";
import { LARGE_BYTES, USERS_ROUND_TRIP_MS } from "../settings";
import { median, type TimeRow } from "./results";

/** In the order of the table. */
export const OPERATIONS = {
  create: "create",
  idle: "no change",
  grow: "3 to 5 members",
  shrink: "5 to 3 members",
  replace: "replace a member",
  revoke: "revoke a certificate",
  upgrade: "upgrade from 3.6 to 3.7",
  adopt: "adopt",
  restore: "restore",
  recover: "recover",
  restorePause: "no writes in the restore",
  recoveryPause: "no writes in the recovery",
  floor: "no writes if all members restart",
};

export const WAYS = { pulumi: "Pulumi", command: "command", hosts: "hosts" };

const COLUMNS = { near: "nearby", far: `${USERS_ROUND_TRIP_MS} ms away`, large: `${LARGE_BYTES / 1e9} GB, nearby` };

/** The milliseconds of each operation in one run. */
export type Times = Record<string, number>;

const PREFIX = "operation: ";
const FAR_GOAL = 1.3;
const PAUSE_GOAL = 2;
const PAUSES = [OPERATIONS.restorePause, OPERATIONS.recoveryPause];

export const isOperation = ({ what }: { what: string }): boolean => what.startsWith(PREFIX);

const titleOf = (way: string, operation: string, column: string): string => `${PREFIX}${way}, ${operation}, ${column}`;

export function operationRows(way: string, runs: Partial<Record<keyof typeof COLUMNS, Times[]>>): TimeRow[] {
  const within = (factor: number, name: string, of: Times[], operation: string) => {
    const ms = median(of.map((times) => times[operation]!));
    return { reference: { name, ms }, limitMs: factor * ms };
  };
  const goalOf = (column: string, own: Times[], operation: string) => {
    if (PAUSES.includes(operation)) return within(PAUSE_GOAL, "a restart of all members", own, OPERATIONS.floor);
    return column === "far" && operation !== OPERATIONS.floor && within(FAR_GOAL, "nearby", runs.near!, operation);
  };
  return Object.entries(runs).flatMap(([column, own]) =>
    Object.keys(own[0]!).map((operation) => ({
      what: titleOf(way, operation, COLUMNS[column]),
      samplesMs: own.map((times) => times[operation]!),
      counts: [],
      ...goalOf(column, own, operation),
    })),
  );
}

/** The head and the lines of the table. */
export function operationsTable(rows: TimeRow[]): [string[], string[][]] {
  const cellOf = (title: string): string => {
    const row = rows.find(({ what }) => what === title);
    if (!row) return "-";
    const ms = median(row.samplesMs);
    const ratio = row.reference && (ms / row.reference.ms).toFixed(2);
    return ratio ? `${seconds(ms)} (${ms > row.limitMs! ? `**${ratio}**` : ratio})` : seconds(ms);
  };
  const columns = Object.values(WAYS).flatMap((way) => Object.values(COLUMNS).map((column) => [way, column] as const));
  return [
    ["operation", ...columns.map(([way, column]) => `${way}, ${column}`)],
    Object.values(OPERATIONS)
      .map((operation) => [operation, ...columns.map(([way, column]) => cellOf(titleOf(way, operation, column)))])
      .filter(([, ...cells]) => cells.some((cell) => cell !== "-")),
  ];
}
