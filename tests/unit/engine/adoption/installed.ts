import { parseHosts } from "../../../../config";
import { compare, flagsOfProcess } from "../../../../engine/adoption";
import { edited } from "../../../../engine/adoption/arguments-block";

export const ADDRESSES = ["10.0.0.10", "10.0.0.11", "10.0.0.12"];

export interface Setup {
  /** Flags beside the usual ones. `undefined` removes one. */
  flags?: Record<string, string | undefined>;
  environment?: string[];
  unit?: string;
  dropIns?: Record<string, string>;
  version?: string;
  program?: string;
  user?: string;
  /** What the host says beside the process. */
  found?: object;
}

export function usualFlags(ordinal: number, scheme: string): Record<string, string> {
  const url = (port: number) => `${scheme}://${ADDRESSES[ordinal]}:${port}`;
  const planes = (scheme === "https" ? ["", "peer-"] : []).map((plane) => ({
    [`${plane}cert-file`]: "/pki/member.pem",
    [`${plane}key-file`]: "/pki/member-key.pem",
    [`${plane}trusted-ca-file`]: "/pki/ca.pem",
    [`${plane}client-cert-auth`]: "true",
  }));
  return Object.assign(
    { name: `node${ordinal}`, "data-dir": "/var/lib/etcd", "initial-cluster-token": "installed" },
    { "auto-compaction-retention": "1h" },
    { "listen-client-urls": url(2379), "advertise-client-urls": url(2379) },
    { "listen-peer-urls": url(2380), "initial-advertise-peer-urls": url(2380) },
    ...planes,
  );
}

export function installed(ordinal: number, scheme: string, setup: Setup = {}) {
  const {
    environment = [],
    program = "/usr/local/bin/etcd",
    version = "3.7.5",
    user = "etcd",
    unit = "",
    dropIns = {},
  } = setup;
  const flags = Object.entries({ ...usualFlags(ordinal, scheme), ...setup.flags });
  const args = flags.flatMap(([flag, value]) => (value === undefined ? [] : `--${flag}=${value}`));
  const variables = Object.fromEntries(["PATH=/usr/bin", ...environment].map((each) => each.split(/=(.*)/s)));
  const binary = { version, listedFlags: ["newer-flag"], folder: "/" };
  const process = {
    program,
    user,
    group: user,
    now: Date.now() + 60_000,
    cpus: "4",
    openFiles: 65536,
    unit,
    dropIns,
    unitPath: "/etcd.service",
  };
  const files = { certificates: {}, realPaths: {}, dataOwner: "etcd", otherData: [], refusesUpdates: false };
  return { ...binary, ...flagsOfProcess(binary, args, variables), ...process, ...files, ...setup.found };
}

/** Compares members with the guide's program plus `more`. `pasted` compares them again, with the block. */
export function preview(members: ReturnType<typeof installed>[], more: object = {}, given: object = {}) {
  const hosts = members.map((_, ordinal) => ({ name: `node${ordinal}`, address: ADDRESSES[ordinal] }));
  const program = { adopt: true, hosts, ...more };
  const { hasCaKey = false } = given as { hasCaKey?: boolean };
  const { spec } = parseHosts(program, program.tls && !program.tls.ca && !hasCaKey ? ["server"] : [], hasCaKey);
  const found = members.map((etcd) => ({ isOwn: false, etcd }));
  const accepted = program.acceptChanges ?? [];
  const verdict = compare({ spec, found, program, ca: undefined, hasCaKey, accepted, members: undefined, ...given });
  const edits = verdict.problems.flatMap((problem) => problem.edits ?? []);
  const next = edited(program, edits);
  return {
    ...verdict,
    edits,
    next,
    texts: verdict.problems.map(({ path, rule, fix }) => `${path}: ${rule}. ${fix}`),
    pasted: (further: object = {}) => preview(members, { ...next, ...further }, given),
  };
}
