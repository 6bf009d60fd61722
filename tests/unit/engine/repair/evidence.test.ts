import { Cluster } from "../../../../engine/cluster/cluster";
import type { Observation } from "../../../../engine/cluster/observe";
import { Failure, type LivePod, type Ports, type PublicStatus } from "../../../../engine/ports";
import { repairProblems } from "../../../../engine/repair/evidence";
import { tlsSpec } from "../../../simulation/world";

const spec = tlsSpec(3);
const MARKED = { annotations: { "pulumi-etcd/peer-scheme": "https" } };
const up: PublicStatus = { id: "a", leads: false, version: spec.version, applied: 1 };

interface Seen {
  /** The claim of db-1; the other claims are right. `undefined`: the claim is gone. */
  claim?: object | undefined;
  pod?: Partial<LivePod>;
  publicStatus?: PublicStatus | "silent";
  /** Of the other members. */
  others?: PublicStatus;
  image?: string;
  forbidden?: boolean;
  hosts?: boolean;
  /** Whether `pod` is true of db-2 as well. */
  both?: boolean;
}

function observation(seen: Seen): Observation {
  const { claim = MARKED, pod = {}, publicStatus = up, image = spec.image, forbidden = false } = seen;
  const gone = "claim" in seen && seen.claim === undefined;
  const pods = [0, 1, 2].map((ordinal) => ({
    name: `db-${ordinal}`,
    revision: "r2",
    ready: true,
    ...((ordinal === 1 || (ordinal === 2 && seen.both)) && pod),
  }));
  const kube = {
    missingPermissions: async (rights: object[]) => (forbidden ? rights : []),
    get: async (_: string, __: string, ___: string, name: string) =>
      name === "data-db-1" ? (gone ? undefined : { metadata: claim }) : { metadata: MARKED },
  };
  const cluster = Object.assign(
    new Cluster((seen.hosts ? {} : { kube }) as unknown as Ports, {
      ...spec,
      ...(seen.hosts && { hosts: { members: [] } }),
    }),
    {
      publicStatus: async ({ name }: LivePod) => {
        if (name !== "db-1") return seen.others ?? up;
        if (publicStatus === "silent") throw new Failure("no-answer", "no connection");
        return publicStatus;
      },
    },
  );
  const object = { spec: { template: { spec: { containers: [{ image }] } } } };
  return { cluster, pods, workload: { updateRevision: "r2", object } } as unknown as Observation;
}

const rules = async (seen: Seen) => (await repairProblems(observation(seen))).map(({ rule }) => rule).join("\n");

/** A member that an interrupted upgrade has not reached. */
const BEFORE = { ...up, version: "3.6.17" };
const LOST = { ready: false, exit: "lost-data", trouble: "cannot fetch cluster info from peer urls" };

test("members whose only problem is missing trust are repaired, even if another member has lost its data", async () => {
  expect(await rules({})).toBe("");
  expect(await rules({ pod: LOST, claim: undefined })).toBe("");
  expect(await rules({ publicStatus: "silent", pod: { ready: false } })).toBe("");
});

test("members are repaired in the middle of a change of etcd's version", async () => {
  expect(await rules({ publicStatus: BEFORE })).toBe("");
  expect(await rules({ others: BEFORE })).toBe("");
  expect(await rules({ publicStatus: BEFORE, others: BEFORE })).toBe("");
});

describe("a repair is refused with the reason", () => {
  test.each<[string, Seen, string]>([
    ["if a volume is gone", { claim: undefined }, "PersistentVolumeClaim data/data-db-1 is gone"],
    [
      "if a volume is being deleted",
      { claim: { ...MARKED, deletionTimestamp: "2026-01-01T00:00:00Z" } },
      "data-db-1 is being deleted, and its volume is deleted with the pod",
    ],
    ["if a volume may have been recreated", { claim: {} }, "data-db-1 does not have the mark"],
    [
      "if two members have lost their data",
      { pod: LOST, both: true },
      "db-1: cannot fetch cluster info from peer urls; its data is gone",
    ],
    ["if an alarm is raised", { publicStatus: { ...up, alarm: "CORRUPT" } }, "the CORRUPT alarm is raised"],
    [
      "if a member runs another release",
      { publicStatus: { ...up, version: "3.5.30" } },
      `db-1 runs etcd 3.5.30 instead of ${spec.version}: set etcd:version back`,
    ],
    [
      "if neither a member nor the template has the release of the spec",
      { publicStatus: BEFORE, others: BEFORE, image: "quay.io/coreos/etcd:v3.6.17" },
      `db-1 runs etcd 3.6.17 instead of ${spec.version}: set etcd:version back`,
    ],
    [
      "if a member does not run and somebody has edited its template",
      { publicStatus: "silent", pod: { ready: false }, image: "example.org/other:v1" },
      "db-1 does not run, with the image example.org/other:v1",
    ],
    ["if pods may not be deleted", { forbidden: true }, "may not delete pods"],
  ])("%s", async (_, seen, words) => {
    expect(await rules(seen)).toContain(words);
  });
});

test.each<[string, Seen]>([
  ["a member that is ready", { publicStatus: "silent", image: "example.org/other:v1" }],
  [
    "a member that was created from another template",
    { publicStatus: "silent", pod: { ready: false, revision: "r1" }, image: "example.org/other:v1" },
  ],
])("an edited template does not forbid the repair of %s", async (_, seen) => expect(await rules(seen)).toBe(""));

test("on hosts, neither rights nor claims are checked", async () => {
  expect(await rules({ hosts: true, claim: undefined, forbidden: true })).toBe("");
});
