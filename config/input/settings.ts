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

/** etcd reads this number with 32 bits. */
const UINT32: Check<number> = {
  test: (v) => v <= 4294967295,
  rule: "must be at most 4294967295",
  fix: "Leave the key out: without it, etcd has no limit",
};

/** etcd takes both times in milliseconds. */
const MILLISECONDS: Check<string> = {
  test: (v) => milliseconds(v) >= 1 && Number.isInteger(milliseconds(v)),
  rule: "must be a whole number of milliseconds, and more than 0",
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
    .describe("Whether `retention` is a time (`periodic`) or a number of revisions (`revision`). Default: `periodic`."),
  retention: text()
    .meta({ type: ["string", "number"] })
    .optional()
    .describe(
      "How much history to keep: a Go duration or a number of hours, or with `revision` a number of revisions. `0` keeps all of it. Default: `0`. With `defaults: 2` it is `1h`, unless `mode` is `revision`, `migrate` is set, or `extraArgs` has a flag for compaction.",
    ),
});

const corruptionCheck = section({
  initial: flag()
    .optional()
    .describe(
      "Whether a member compares its data with the others before it serves, and exits if any of them differs, even if that one is the damaged member. Default: false.",
    ),
  compactHashInterval: text(...INTERVAL)
    .optional()
    .describe(
      "How often the leader compares the hashes that members compute at each compaction, such as `1m`. This costs little, but needs regular compactions, such as those of `autoCompaction`. Default: never.",
    ),
  interval: text(...INTERVAL)
    .optional()
    .describe(
      "How often the leader compares all data of the members, such as `12h`. Every member then reads its whole database. Default: never.",
    ),
});

/** Settings of etcd itself. Each one has a default in etcd, and is a flag only if it is set. */
export const settings = section({
  httpPort: wholeNumber(PORT)
    .optional()
    .describe(
      "A separate port for HTTP, such as `2383`. Port 2379 then serves only gRPC, which with TLS takes much less CPU. Set it only if your clients use gRPC, or retry on a new connection: while a member stops, this port answers 503 for up to 7 s. HTTP clients, such as APISIX, Patroni and curl, must move to the output `httpEndpoints`. Default: port 2379 serves both.",
    ),
  defragmentAtStart: text(QUANTITY, atLeast("1Mi"))
    .optional()
    .describe(
      "A member defragments its database when it starts, if that frees at least this much, such as `500Mi`. The start takes longer, but no client waits. Without disk space for a second copy of the database, the member does not start. Default: never.",
    ),
  quota: text(QUANTITY, atLeast("16Mi"))
    .optional()
    .describe(
      "Maximum size of the database, as a Kubernetes quantity. When it is reached, etcd refuses writes until space is freed. It cannot be lowered so far that the database fills more than 90 % of it. etcd suggests at most 8Gi. Default: 2Gi.",
    ),
  autoCompaction: autoCompaction
    .optional()
    .describe(
      "Deletes old revisions of the keys regularly. Without it, the history fills the quota unless clients compact it. It is off by default, and `defaults: 2` turns it on as `retention` describes.",
    ),
  snapshotCount: wholeNumber(POSITIVE_NUMBER)
    .optional()
    .describe(
      "Number of writes after which a member takes a Raft snapshot and shortens its log. This is not a backup. Default: 10000, or 100000 in etcd 3.5.",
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
  logLevel: z
    .enum(["debug", "info", "warn", "error"])
    .optional()
    .describe("Lowest level of the messages that members log. Default: `info`."),
  maxRequestSize: text(QUANTITY, atLeast("1Ki"))
    .optional()
    .describe(
      "Maximum size of a request, as a Kubernetes quantity. Larger requests delay all others. Default: 1536Ki.",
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
    .describe("Detects members whose data differs. A difference raises an alarm, or keeps a member from starting."),
});
