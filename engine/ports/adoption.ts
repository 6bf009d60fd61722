import type { CodedProblem } from "../../config";

/** An etcd that runs as a systemd service, and was set up by hand, by an installer or by a package. */
export interface RunningEtcd {
  /** The PID of the service's main process, which may be a shell that started etcd. */
  pid: string;
  /** The path with which it was started, which may be a symbolic link. */
  program: string;
  /** Absent if the program does not print it. */
  version?: string | undefined;
  /** The flags that the program lists in its help. */
  listedFlags: string[];
  user: string;
  group: string;
  /** Its working directory. */
  folder: string;
  /** The host's time, in milliseconds since 1970. */
  now: number;
  /** When the process started, on the same clock. */
  startedAt: number;
  cpus: string;
  /** Its hard limit of open files, to which Go raises the soft limit. */
  openFiles: number;
  /** The flags in effect by name, including those set through its environment or config file. Paths are absolute. */
  flags: Record<string, string>;
  /** Its other environment variables. */
  variables: Record<string, string>;
  /** The keys of its config file that have a value, but no flag. A dot separates a key from its section. */
  unknownKeys?: string[];
  /** Whether its config file has changed since it started. */
  hasNewerConfig?: boolean;
  /** The path of its unit file. */
  unitPath: string;
  /** The content of its unit file. */
  unit: string;
  /** The content of the drop-ins, by path. systemd applies them to every unit file with this name. */
  dropIns: Record<string, string>;
}

/** A running etcd, and the files that it depends on. */
export interface InstalledEtcd extends RunningEtcd {
  /** The certificates in the files that its flags name, by path, PEM. */
  certificates: Record<string, string>;
  /** Where the configured and the running binary and data directory lead, by path. */
  realPaths: Record<string, string>;
  dataOwner: string;
  /** The first few entries of the data directory that are not etcd's. */
  otherData: string[];
  /** Whether its client port accepts neither of its own certificates, which are what an update would present. */
  refusesUpdates: boolean;
}

/** What runs on a host that is to be adopted. */
export interface FoundHost {
  /** Whether this program has installed a member. An interrupted adoption leaves a mix of both kinds of hosts. */
  isOwn: boolean;
  /** The member that somebody else set up. */
  etcd?: InstalledEtcd | undefined;
  /** What the service runs instead of etcd. */
  other?: string | undefined;
  /** If the host has no unit of the configured name: the services that run etcd. */
  services?: string[] | undefined;
}

/**
 * A value for one of the program's arguments. An object in the path selects the list entry with matching fields. A list is
 * merged into the current one, unless the edit says `instead`.
 */
export type ArgumentEdit = [
  path: (string | number | Record<string, string>)[],
  value: unknown,
  when?: "unless set" | "instead",
];

export interface AdoptionProblem extends CodedProblem {
  /** Argument changes that fix the problem, if any. */
  edits?: ArgumentEdit[];
}
