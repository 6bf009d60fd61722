import * as z from "zod";
import { type Check, flag, section, text, wholeNumber } from "../fields";
import { durationSeconds, milliseconds } from "../formats";
import { GO_DURATION } from "./certificate";
import { atLeast, QUANTITY } from "./quantity";

const POSITIVE_NUMBER: Check<number> = {
  test: (v) => v >= 1,
  rule: "must be 1 or more",
  fix: "Leave the key out to use etcd's default",
};

const PORT: Check<number> = {
  test: (v) => v >= 1024 && v <= 65535,
  rule: "must be a port from 1024 to 65535",
  fix: "Write a port such as `2383`",
};

/** etcd parses this flag as a uint32. */
const UINT32: Check<number> = {
  test: (v) => v <= 4294967295,
  rule: "must be at most 4294967295",
  fix: "Leave the key out: without it, etcd has no limit",
};

/** etcd expects the heartbeat interval and the election timeout in milliseconds. */
const MILLISECONDS: Check<string> = {
  test: (v) => milliseconds(v) >= 1 && Number.isInteger(milliseconds(v)),
  rule: "must be a positive whole number of milliseconds",
  fix: "Write a duration such as `100ms` or `1s`",
};

const INTERVAL: Check<string>[] = [
  GO_DURATION,
  { test: (v) => durationSeconds(v)! >= 1, rule: "must be at least 1s", fix: "Write a duration such as `1m` or `12h`" },
];

const autoCompaction = section({
  mode: z
    .enum(["periodic", "revision"])
    .optional()
    .describe(
      "Whether `retention` is a duration (`periodic`) or a number of revisions (`revision`). Default: `periodic`.",
    ),
  retention: text()
    .meta({ type: ["string", "number"] })
    .optional()
    .describe(
      "How much history to keep: a Go duration or a number of hours, or a number of revisions in `revision` mode. `0` keeps everything. Default: `1h`, unless `mode` is `revision`, `migrate` is set, or `extraArgs` has a compaction flag. If running members keep more history than that, the preview stops until you set this key.",
    ),
});

const corruptionCheck = section({
  initial: flag()
    .optional()
    .describe(
      "Whether a member compares its data with its peers before serving. It exits on any mismatch, even if the peer is the corrupt member. Default: false.",
    ),
  compactHashInterval: text(...INTERVAL)
    .optional()
    .describe(
      "How often the leader compares the hashes that members compute at each compaction, such as `1m`. This is cheap, but requires regular compaction, such as `autoCompaction`. Default: never.",
    ),
  interval: text(...INTERVAL)
    .optional()
    .describe(
      "How often the leader compares the members' full data, such as `12h`. Every member then reads its whole database. Default: never.",
    ),
});

/** etcd settings. One that has no value here or in `config/spec/defaults.ts` has etcd's default. */
export const settings = section({
  httpPort: wholeNumber(PORT)
    .optional()
    .describe(
      "A dedicated HTTP port, such as `2383`. Port 2379 then serves only gRPC, which uses much less CPU with TLS. Set it only if your clients use gRPC or retry on a new connection: while a member shuts down, this port returns 503 for up to 7 s. HTTP clients, such as APISIX, Patroni and curl, must switch to the `httpEndpoints` output. Default: port 2379 serves both.",
    ),
  defragmentAtStart: text(QUANTITY, atLeast("1Mi"))
    .optional()
    .describe(
      "Defragments a member's database at startup if that frees at least this much, such as `500Mi`. Startup takes longer, but no client is blocked. Without disk space for a second copy of the database, the member does not start. Default: never.",
    ),
  quota: text(QUANTITY, atLeast("16Mi"))
    .optional()
    .describe(
      "Maximum database size, as a Kubernetes quantity. At this size, etcd rejects writes until space is freed. You cannot lower it so far that the database would fill more than 90 % of it. etcd recommends at most 8Gi. Default: 2Gi, or on Kubernetes the most that fits `storage.size` when the cluster is created.",
    ),
  autoCompaction: autoCompaction
    .optional()
    .describe(
      "Regularly discards old key revisions. Without it, the history fills the quota unless clients compact it.",
    ),
  snapshotCount: wholeNumber(POSITIVE_NUMBER)
    .optional()
    .describe(
      "Number of writes after which a member takes a Raft snapshot and truncates its log. This is not a backup. Default: 10000, or 100000 in etcd 3.5.",
    ),
  heartbeatInterval: text(GO_DURATION, MILLISECONDS)
    .optional()
    .describe(
      "How often the leader sends a heartbeat, as a Go duration. It should be close to the round-trip time between members. Default: `100ms`.",
    ),
  electionTimeout: text(GO_DURATION, MILLISECONDS)
    .optional()
    .describe(
      "How long members wait for a heartbeat before they elect a leader, as a Go duration. It must be at least 5 times `heartbeatInterval`, and at most 50s. Default: `1s`.",
    ),
  logLevel: z.enum(["debug", "info", "warn", "error"]).optional().describe("Minimum log level. Default: `info`."),
  maxRequestSize: text(QUANTITY, atLeast("1Ki"))
    .optional()
    .describe(
      "Maximum request size, as a Kubernetes quantity. Large requests delay all other requests. Default: 1536Ki.",
    ),
  maxTxnOps: wholeNumber(POSITIVE_NUMBER)
    .optional()
    .describe("Maximum number of operations in a transaction. Default: 128."),
  maxConcurrentStreams: wholeNumber(POSITIVE_NUMBER, UINT32)
    .optional()
    .describe(
      "Maximum number of requests, watch streams and lease renewals that a client can have open on one connection. Default: no limit.",
    ),
  corruptionCheck: corruptionCheck
    .optional()
    .describe(
      "Detects data inconsistency between members. A mismatch raises an alarm or stops a member from starting.",
    ),
});
