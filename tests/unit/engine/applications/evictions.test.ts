import type { Restart } from "../../../../engine/applications";
import { restartApplication } from "../../../../engine/applications";
import { Cluster } from "../../../../engine/cluster";
import type { KubePorts } from "../../../../engine/ports";
import { tlsSpec } from "../../../simulation/world";

const spec = tlsSpec(3, { tls: { ca: {}, clients: [{ name: "shop", restart: ["statefulset/shop"] }] } });
const STAMP = { "pulumi-etcd/loaded-db": "new new later" };
const START_MS = 5000;

interface Pod {
  uid: number;
  revision: string;
  hasStamp: boolean;
  readyAt: number;
}

const stuck = (revision = "old", hasStamp = false): Pod => ({ uid: 0, revision, hasStamp, readyAt: Infinity });

/** Restarts a StatefulSet of which no pod is ready. `next`: what its controller puts in the place of an evicted pod. */
async function restart(pods: Pod[], next: (now: number) => Omit<Pod, "uid">, more = {}) {
  let now = 0;
  const evictions: [name: string, at: number][] = [];
  const template = { spec: { volumes: [{ secret: { secretName: spec.tls!.clients![0]!.secretName } }] } };
  const object = () => ({
    kind: "StatefulSet",
    metadata: { name: "shop", generation: 1 },
    spec: { replicas: pods.length, updateStrategy: { type: "RollingUpdate" }, template },
    status: {
      observedGeneration: 1,
      updateRevision: "new",
      updatedReplicas: pods.filter(({ revision }) => revision === "new").length,
      availableReplicas: pods.filter(({ readyAt }) => readyAt <= now).length,
    },
  });
  const podObject = ({ uid, revision, hasStamp, readyAt }: Pod, ordinal: number) => ({
    metadata: {
      name: `shop-${ordinal}`,
      uid: `${ordinal}-${uid}`,
      annotations: hasStamp ? STAMP : {},
      labels: { "controller-revision-hash": revision },
      ownerReferences: [{ kind: "StatefulSet", name: "shop", controller: true }],
    },
    ...template,
    status: { conditions: [{ type: "Ready", status: readyAt <= now ? "True" : "False" }] },
  });
  const kube = {
    get: async () => object(),
    list: async () => pods.map(podObject).reverse(),
    apply: async () => {},
    async evict(_: string, name: string) {
      pods[Number(name.slice(-1))] = { ...next(now), uid: evictions.push([name, now]) };
      return "evicted";
    },
  };
  const sleep = async (ms: number): Promise<void> => {
    now += ms;
  };
  const clock = { monotonic: () => now, sleep };
  const cluster = new Cluster({ kube, clock, report: {} } as unknown as KubePorts, { ...spec, ...more });
  const due = {
    application: { ref: "statefulset/shop", alias: "client-shop", object: object(), pods },
    files: { stamp: { certificates: "new", cas: "new", expires: "later" }, leaves: [], cas: [] },
    isVital: true,
  } as unknown as Restart;
  const error = await restartApplication(cluster, due, { finalCas: "", changesCa: true, drops: true }).then(
    () => undefined,
    String,
  );
  return { evictions, error };
}

const healthy = (now: number): Omit<Pod, "uid"> => ({ revision: "new", hasStamp: true, readyAt: now + START_MS });

test("a pod that comes back from the old template is evicted once, and the error says why", async () => {
  const { evictions, error } = await restart([stuck()], () => stuck());
  expect(evictions).toEqual([["shop-0", 0]]);
  expect(error).toContain("updateStrategy.rollingUpdate.partition");
});

test("pods are evicted one at a time, each when the one before is ready", async () => {
  expect(await restart([stuck(), stuck(), stuck()], healthy)).toEqual({
    evictions: [0, 1, 2].map((ordinal) => [`shop-${ordinal}`, ordinal * START_MS]),
    error: undefined,
  });
});

test("a pod of a template that was fixed since is evicted, although it has the new files", async () => {
  expect(await restart([stuck("broken", true)], healthy)).toEqual({ evictions: [["shop-0", 0]], error: undefined });
});

test.each([{ name: "shop" }, { migrate: { statefulSet: "shop" } }])(
  "with %j, the pods are members, and stay",
  async (more) => {
    expect(await restart([stuck()], healthy, more)).toEqual({ evictions: [], error: expect.stringContaining("shop") });
  },
);
