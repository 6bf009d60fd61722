import { randomUUID } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { ConfigError, claimTemplateMetadata, classify, parseSpec } from "../../config";
import { firstObjects } from "../../construct/objects";
import { KubeAdapter } from "../../engine/adapters/kubernetes";
import { withClaimTemplate, writeAddedMetadata } from "../../engine/cluster";
import { backupAccountDrift, removeBackupAccount } from "../../engine/data/backup-account";
import { writeClaimMetadata } from "../../engine/data/claim-metadata";
import { detectEdits } from "../../engine/restarts";
import { renderStage } from "../../engine/restarts/render";
import { accountOf, normalizeTrust, PLAIN, renderBackup, withResets } from "../../manifests";
import { CA_A } from "../unit/manifests/pem";
import { describeOnCluster } from "./harness";
import { everyRemoval } from "./harness/cases/removals";
import { environment } from "./harness/cluster/environment";
import { Kube } from "./harness/cluster/kube";

/** Kubernetes does not change claim templates, so an update leaves them alone, and grows or moves the volumes. */
const IN_CLAIM_TEMPLATES = /^storage\.(size|class)$/;

/** The first family cannot be changed, and the usual sample has one that most clusters lack. */
const SAMPLES = { "service.ipFamilies": { service: { ipFamilies: ["IPv4"] } } };

const isWorkload = ({ kind }) => kind === "StatefulSet" || kind === "PetSet";

describeOnCluster("the API server's objects after a key is removed", () => {
  const namespace = `removed-${randomUUID().slice(0, 8)}`;
  const specOf = (config) => parseSpec({ ...config, namespace }).spec;
  let kube: Kube;
  let adapter: KubeAdapter;
  let count = 0;
  const lacking = new Set<string>();

  beforeAll(async () => {
    kube = new Kube(environment().kubeconfig);
    adapter = new KubeAdapter({ kubeconfig: kube.kubeconfig });
    await kube.apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
  });
  afterAll(async () => {
    if (lacking.size > 0) console.warn(`NOT TESTED, because this cluster lacks them: ${[...lacking].join(", ")}`);
    await kube.delete("v1", "Namespace", namespace);
  });

  function objectsOf(spec) {
    return firstObjects({ spec, trusted: spec.tls && normalizeTrust(CA_A) });
  }

  /** Under a name of its own, and such that it starts no pod. */
  function idle(object, name: string) {
    const still = isWorkload(object) ? { replicas: 0 } : object.kind === "CronJob" ? { suspend: true } : undefined;
    return { ...object, metadata: { ...object.metadata, name }, ...(still && { spec: { ...object.spec, ...still } }) };
  }

  /** Without what the API server allocates. */
  function comparable({ metadata: { labels, annotations }, status: _, ...fields }) {
    const isAllocated = (key, value) => /^(clusterIP|nodePort|healthCheckNodePort)$/.test(key) && value !== "None";
    const text = JSON.stringify({ labels, annotations, ...fields }, (key, value) =>
      isAllocated(key, value) ? "allocated" : key === "clusterIPs" ? value.length : value,
    );
    return JSON.parse(text);
  }

  const clusterOf = (spec) => ({
    spec,
    ports: { kube: adapter },
    get: (apiVersion, kind, name) => adapter.get(apiVersion, kind, namespace, name),
  });

  async function expectNoTrace({ former, wanted, to }) {
    const name = `object-${count++}`;
    // The engine writes the workload, and Pulumi the others.
    const by = isWorkload(wanted) ? {} : { fieldManager: "pulumi-kubernetes-0" };
    const fresh = await adapter.apply(idle(wanted, name), { dryRun: true });
    await adapter.apply(idle(former, name), by);
    try {
      if (wanted.kind === "CronJob") await removeBackupAccount(clusterOf({ ...to, name }));
      const after = await adapter.apply(
        idle(wanted.kind === "Service" ? withResets(wanted, former) : wanted, name),
        by,
      );
      expect(comparable(after)).toEqual(comparable(fresh));
    } finally {
      await kube.delete(wanted.apiVersion, wanted.kind, name, namespace);
    }
  }

  function isRefused(from, to): boolean {
    try {
      classify(from, to);
      return false;
    } catch (error) {
      if (error instanceof ConfigError) return true;
      throw error;
    }
  }

  /** The objects that both configs have, but with a difference. Pulumi deletes those that only the first has. */
  function changedObjects(from, to) {
    const before = objectsOf(from);
    // An update keeps the claim template, and writes `commonMetadata` to the claims themselves.
    return objectsOf(withClaimTemplate(to, claimTemplateMetadata(from))).flatMap((wanted) => {
      const former = before.find(
        ({ kind, metadata }) => kind === wanted.kind && metadata.name === wanted.metadata.name,
      );
      return former && !isDeepStrictEqual(former, wanted) ? [{ former, wanted, to }] : [];
    });
  }

  const cases = everyRemoval(SAMPLES).flatMap(({ key, ...configs }) =>
    [{}, ...(key.startsWith("pod.") ? [{ workload: { kind: "PetSet" } }] : [])].flatMap((more) => {
      const [from, to] = [specOf({ ...configs.with, ...more }), specOf({ ...configs.without, ...more })];
      if (IN_CLAIM_TEMPLATES.test(key) || isRefused(from, to)) return [];
      return changedObjects(from, to).map((objects) => ({ key, kind: objects.wanted.kind, ...objects }));
    }),
  );

  test.each(cases)("$key leaves no trace in the $kind", async (objects) => {
    const { wanted } = objects;
    if (await kube.serves(wanted.apiVersion, wanted.kind)) return expectNoTrace(objects);
    // Only custom resources may be missing.
    expect(wanted.kind).toMatch(/^(PetSet|PodMonitor|PrometheusRule|Certificate|Issuer)$/);
    lacking.add(wanted.kind);
  });

  test("Services lose their second IP family", async () => {
    const dual = specOf({ service: { ipFamilies: ["IPv4", "IPv6"] } });
    const changed = changedObjects(dual, specOf({}));
    expect(changed.map(({ wanted }) => wanted.kind)).toEqual(["Service", "Service"]);
    const refusal = await kube.apply(changed[0].former, { dryRun: true }).then(
      () => "",
      ({ message }) => message,
    );
    if (/not configured (on this cluster|for dual-stack)/.test(refusal)) return void lacking.add("a second IP family");
    for (const objects of changed) await expectNoTrace(objects);
  });

  const added = { labels: { team: "db" }, annotations: { team: "db" } };

  test("storage.labels and storage.annotations leave no trace in a claim", async () => {
    const metadata = { name: "data-etcd-0", namespace };
    const spec = { accessModes: ["ReadWriteOnce"], storageClassName: "", resources: { requests: { storage: "1Gi" } } };
    await kube.apply({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec });
    const written = async (config) => {
      await writeClaimMetadata({ ports: { kube: adapter }, spec: specOf(config) }, 0, { mark: "a" });
      return comparable(await kube.get("v1", "PersistentVolumeClaim", metadata.name, namespace));
    };
    const fresh = await written({});
    expect(await written({ storage: added })).toMatchObject(added);
    expect(await written({})).toEqual(fresh);
  });

  test.each(["ConfigMap", "Secret"])("added labels and annotations leave no trace in a %s", async (kind) => {
    const fresh = await adapter.apply({ apiVersion: "v1", kind, metadata: { name: "added", namespace } });
    const written = async (metadata) => {
      await writeAddedMetadata(adapter, { kind, namespace, name: "added" }, metadata);
      return comparable(await kube.get("v1", kind, "added", namespace));
    };
    expect(await written(added)).toMatchObject(added);
    expect(await written(undefined)).toEqual(comparable(fresh));
  });

  test("the CronJob loses an account that an earlier release has left, and can get one again", async () => {
    const specWith = (serviceAccountName) =>
      specOf({ backup: { schedule: "@daily", s3: { bucket: "etcd", serviceAccountName } } });
    const write = (account) => kube.apply(idle(renderBackup(specWith(account))[0], "etcd"));
    const cluster = clusterOf(specWith(undefined));
    await write("removed");
    expect(await backupAccountDrift(clusterOf(specWith("removed")))).toEqual([]);
    await write(undefined);
    expect(await backupAccountDrift(cluster)).toHaveLength(1);
    await removeBackupAccount(cluster);
    const live = await cluster.get("batch/v1", "CronJob", "etcd");
    expect(accountOf(live)).toBeUndefined();
    expect(live.metadata.managedFields.map(({ manager }) => manager)).not.toContain("pulumi-etcd-account");
  });

  describe("a workload that an earlier release has written", () => {
    async function earlier(name: string, ...accounts: (string | undefined)[]) {
      const rendering = { spec: { ...specOf({ name }), replicas: 0 }, owner: "stack id" };
      const wanted = renderStage(rendering, PLAIN, false);
      for (const serviceAccountName of accounts) {
        const object = structuredClone(wanted);
        Object.assign(object.spec.template.spec, { serviceAccountName });
        await kube.apply(object);
      }
      const editedBy = async ({ isServing = false } = {}) => {
        const workload = await adapter.workload(rendering.spec);
        const pods = isServing ? [{ ready: true, revision: workload.updateRevision, annotations: {} }] : [];
        const observation = { cluster: { ports: { kube: adapter } }, workload, pods };
        return (await detectEdits(observation, rendering)).editedBy;
      };
      return { wanted, editedBy, live: await kube.get("apps/v1", "StatefulSet", name, namespace) };
    }

    test("keeps its template if it has no account", async () => {
      const { wanted, editedBy, live } = await earlier("never", undefined);
      expect(await editedBy()).toBeUndefined();
      expect((await adapter.apply(wanted)).spec).toEqual(live.spec);
    });

    test("keeps an account that another tool has set", async () => {
      const { wanted, editedBy } = await earlier("foreign", "theirs");
      expect(await editedBy()).toBeUndefined();
      expect(accountOf(await adapter.apply(wanted))).toBe("theirs");
    });

    test("loses an account that was removed from the config", async () => {
      const { wanted, editedBy, live } = await earlier("stuck", "removed", undefined);
      expect(accountOf(live)).toBe("removed");
      // A new version of the package alone restarts no member.
      expect(await editedBy({ isServing: true })).toBeUndefined();
      expect(await editedBy()).toBe("account");
      expect(accountOf(await adapter.apply(wanted))).toBeUndefined();
      expect(await editedBy()).toBeUndefined();
    });
  });
});
