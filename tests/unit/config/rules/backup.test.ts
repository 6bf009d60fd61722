import { parseSpec } from "../../../../config";
import { expectProblem, problemsOf } from "../problems-of";

const backup = (fields: Record<string, unknown>) => ({ backup: { schedule: "0 3 * * *", ...fields } });

test("the defaults keep seven snapshots in a volume that is created", () => {
  expect(parseSpec({ backup: { schedule: "0 3 * * *" } }).spec.backup).toEqual({
    schedule: "0 3 * * *",
    retention: { count: 7 },
    volume: { size: "16Gi" },
    image: "docker.io/library/busybox:1.37.0",
  });
});

test.each<[string, Record<string, unknown>, string, RegExp]>([
  ["no schedule", { backup: {} }, "schedule", /is required/],
  ["a schedule in words", backup({ schedule: "every night" }), "schedule", /five fields.*`0 3 \* \* \* *`/],
  ["a schedule that never runs", backup({ schedule: "0 0 31 2 *" }), "schedule", /recurring cron/],
  ["nothing to keep", backup({ retention: { count: 0 } }), "retention.count", /must be 1 or more/],
  ["an age in days", backup({ retention: { age: "30d" } }), "retention.age", /Go duration/],
  ["a short age", backup({ retention: { age: "5m" } }), "retention.age", /at least 1h/],
  [
    "two kinds of retention",
    backup({ retention: { age: "720h", count: 3 } }),
    "retention.age",
    /Remove one of the two/,
  ],
  ["the size of an existing volume", backup({ volume: { claim: "a", size: "1Gi" } }), "volume.size", /existing one: a/],
  ["the class of an existing volume", backup({ volume: { claim: "a", class: "b" } }), "volume.class", /existing one/],
  ["the volume of a member", backup({ volume: { claim: "data-etcd-0" } }), "volume.claim", /volume of a member/],
  [
    "a volume and a bucket",
    backup({ volume: { size: "1Gi" }, s3: { bucket: "abc" } }),
    "volume.size",
    /etcd:backup.s3/,
  ],
  ["a path as a bucket", backup({ s3: { bucket: "abc/def" } }), "s3.bucket", /belongs in `prefix`/],
  ["a prefix with a slash", backup({ s3: { bucket: "abc", prefix: "/a" } }), "s3.prefix", /trailing slashes/],
  [
    "an endpoint with a path",
    backup({ s3: { bucket: "abc", endpoint: "https://a/b" } }),
    "s3.endpoint",
    /without a path/,
  ],
  ["an endpoint without a scheme", backup({ s3: { bucket: "abc", endpoint: "minio:9000" } }), "s3.endpoint", /https:/],
  ["another file than a snapshot", backup({ restore: { snapshot: "../a.db" } }), "restore.snapshot", /a snapshot name/],
])("%s is refused", (_, raw, path, text) => {
  const found = problemsOf(raw);
  expect(found).toHaveLength(1);
  expectProblem(found, `etcd:backup.${path}`, text);
});
