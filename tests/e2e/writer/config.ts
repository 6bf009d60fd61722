import { readFileSync } from "node:fs";

export type Scheme = "http" | "https";

/** A user of etcd's own authentication. */
export interface EtcdUser {
  name: string;
  password: string;
}

/** By the name of the pod. */
export type PodAddresses = Record<string, { ip: string; ready: boolean }>;

/** Config of a client. The Go client reads the same file. */
export interface WriterConfig {
  members: { name: string; address: string }[];
  /** What a writer connects to. Default: the members. */
  endpoints?: WriterConfig["members"];
  /** Only in Node: whether to use etcd's HTTP gateway instead of gRPC. */
  overHttp?: boolean;
  /** File with the `PodAddresses`. Writes never use them. */
  pods: string;
  /** Files, which may be created later: every new connection reads them again. */
  credentials: { ca: string; certificate: string; key: string };
  /** Required if etcd's authentication is on. */
  user?: EtcdUser;
  /** Prefix of all keys. */
  prefix: string;
  ratePerSecond: number;
  /** Only in Go: how many writes start at once, and how many clients take turns at that. Default: 1. */
  burst?: number;
  connections?: number;
  /** Pause between two samples of the leader. Default: 150. */
  sampleMs?: number;
  /** Whether holders of leases end their connection to a member as soon as it begins to stop. */
  hangsUp?: boolean;
  /** Scheme at the start, and the scheme to switch to as soon as all members accept it. */
  start: Scheme;
  destination: Scheme;
  retry: RetryPolicy;
  /** Files for the events, one JSON object per line, and for their summary. */
  log: string;
  summary: string;
  /** The client stops when this file is deleted or no longer touched, and after `maxSeconds`. */
  runFile: string;
  maxSeconds: number;
}

/** How writes are retried. Each key is written once, so repeating a write whose response was lost is safe. */
export interface RetryPolicy {
  /** Deadline of one attempt, in milliseconds. After an attempt that ran out of time, it is twice as long. */
  attemptMs: number;
  /** Pause between two attempts, in milliseconds. */
  pauseMs: number;
  /** After this time without an acknowledgement the write has failed, in milliseconds. */
  overallMs: number;
  /**
   * Whether attempts alternate between both schemes. A single member changes its scheme in one restart, without a
   * bridge.
   */
  eitherScheme: boolean;
}

export function readConfig(path: string): WriterConfig {
  return JSON.parse(readFileSync(path, "utf8")) as WriterConfig;
}
