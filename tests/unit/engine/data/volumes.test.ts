import { Cluster } from "../../../../engine/cluster/cluster";
import { beginBootstrap } from "../../../../engine/data/bootstrap";
import { checkVolumes, markLeft, markVolumes, usedVolumes } from "../../../../engine/data/volumes";
import type { ApplyOptions, Ports } from "../../../../engine/ports";
import { closedBootstrap, type KubeObject } from "../../../../manifests";
import { plainSpec, tlsSpec } from "../../../simulation/world";

/** Stores claims as the API server does, without their spec. */
class Claims {
  readonly objects = new Map<string, KubeObject>();
  uid = "first";
  readonly managers = new Set<string | undefined>();

  ports(): Ports {
    const kube = {
      workload: async () => ({ uid: this.uid }),
      get: async (_api: string, _kind: string, _namespace: string, name: string) => this.objects.get(name),
      configMapData: async (_namespace: string, name: string) => this.objects.get(name)?.data,
      apply: async (object: KubeObject, options?: ApplyOptions) => {
        this.managers.add(options?.fieldManager);
        this.objects.set(object.metadata.name, object);
        return object;
      },
    };
    return { kube, clock: { now: () => 0 } } as unknown as Ports;
  }
}

test("a cluster may be recreated on its own volumes", async () => {
  const claims = new Claims();
  await markVolumes(new Cluster(claims.ports(), tlsSpec(3)));
  expect([...claims.objects.keys()]).toEqual(["data-db-0", "data-db-1", "data-db-2"]);
  expect(await checkVolumes(new Cluster(claims.ports(), tlsSpec(3)))).toEqual([]);
});

test("a cluster is not recreated with another scheme: its members would not find each other", async () => {
  const claims = new Claims();
  await markVolumes(new Cluster(claims.ports(), tlsSpec(3)));
  const [problem] = await checkVolumes(new Cluster(claims.ports(), plainSpec()));
  expect(problem).toMatchObject({ path: "etcd:tls", value: "absent" });
  expect(problem?.rule).toMatch(
    /data-db-0.* know each other by https URLs: with http they would never find each other/,
  );
  expect(problem?.fix).toContain("Start the cluster with TLS as before");
});

test("missing volumes and volumes without marks are no problem", async () => {
  const claims = new Claims();
  expect(await checkVolumes(new Cluster(claims.ports(), plainSpec()))).toEqual([]);
  const metadata = { name: "data-db-1", namespace: "data" };
  claims.objects.set("data-db-1", { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata });
  expect(await checkVolumes(new Cluster(claims.ports(), plainSpec()))).toEqual([]);
});

/** Removes the marks that earlier releases did not write. */
function keepOnlyScheme({ objects }: Claims): void {
  for (const { metadata } of objects.values()) {
    const scheme = metadata.annotations?.["pulumi-etcd/peer-scheme"];
    metadata.annotations = scheme ? { "pulumi-etcd/peer-scheme": scheme } : {};
  }
}

test.each([
  [1, 3, /data\/data-db-0\), of 1 member: members without data would form a second cluster/, "replicas to 1,"],
  [3, 1, /data-db-0, .*data-db-1, .*data-db-2\), of 3 members: /, "replicas to 3,"],
  [5, 3, /data-db-4\), of 5 members: /, "replicas to 5,"],
])("on the volumes of %i members, a cluster of %i members is refused", async (was, wanted, rule, fix) => {
  const claims = new Claims();
  await markVolumes(new Cluster(claims.ports(), plainSpec(was)));
  const [problem] = await checkVolumes(new Cluster(claims.ports(), plainSpec(wanted)));
  expect(problem).toMatchObject({ path: "etcd:replicas", value: wanted });
  expect(problem?.rule).toMatch(rule);
  expect(problem?.fix).toContain(fix);
});

test("claims that no member would mount show that the earlier cluster was larger, even without marks", async () => {
  const claims = new Claims();
  await markVolumes(new Cluster(claims.ports(), plainSpec(3)));
  keepOnlyScheme(claims);
  expect((await checkVolumes(new Cluster(claims.ports(), plainSpec(1))))[0]?.rule).toMatch(
    /data-db-2\), of 3 members or more/,
  );
  expect(await checkVolumes(new Cluster(claims.ports(), plainSpec(3)))).toEqual([]);
  expect(await checkVolumes(new Cluster(claims.ports(), plainSpec(5)))).toEqual([]);
});

test("after an update was killed between two marks, the cluster can still be recreated on its volumes", async () => {
  const claims = new Claims();
  await markVolumes(new Cluster(claims.ports(), plainSpec(3)));
  claims.uid = "second";
  const { kube } = claims.ports();
  let marks = 0;
  const apply: typeof kube.apply = async (...what) => {
    marks += 1;
    if (marks > 1) throw new Error("killed");
    return kube.apply(...what);
  };
  const killed = markVolumes(new Cluster({ kube: { ...kube, apply } } as unknown as Ports, plainSpec(3)));
  await expect(killed).rejects.toThrow("killed");
  expect(await checkVolumes(new Cluster(claims.ports(), plainSpec(3)))).toEqual([]);
});

test("volumes of two clusters are refused", async () => {
  const claims = new Claims();
  await markVolumes(new Cluster(claims.ports(), plainSpec(3)));
  const kept = claims.objects.get("data-db-1")!;
  claims.objects.clear();
  claims.uid = "second";
  await markVolumes(new Cluster(claims.ports(), plainSpec(3)));
  expect(await checkVolumes(new Cluster(claims.ports(), plainSpec(3)))).toEqual([]);
  claims.objects.set("data-db-1", kept);
  const [problem] = await checkVolumes(new Cluster(claims.ports(), plainSpec(3)));
  expect(problem?.rule).toMatch(
    /from different clusters: PersistentVolumeClaim data\/data-db-1 and data-db-0 do not belong together/,
  );
});

test.each([
  [3, 2, 0],
  [3, 1, 1],
  [5, 3, 0],
  [5, 2, 1],
])("of %i volumes %i are left: %i refusals", async (members, left, refusals) => {
  const claims = new Claims();
  await markVolumes(new Cluster(claims.ports(), plainSpec(members)));
  for (let ordinal = left; ordinal < members; ordinal++) claims.objects.delete(`data-db-${ordinal}`);
  const problems = await checkVolumes(new Cluster(claims.ports(), plainSpec(members)));
  expect(problems).toHaveLength(refusals);
  for (const { rule } of problems) expect(rule).toContain(`only ${left} ${left === 1 ? "exists" : "exist"} (`);
});

test("a minority of the volumes can start a cluster once their mark is removed, and members without data do not start", async () => {
  const claims = new Claims();
  const cluster = new Cluster(claims.ports(), plainSpec(3));
  await markVolumes(cluster);
  for (const name of ["data-db-1", "data-db-2"]) claims.objects.delete(name);
  expect(await checkVolumes(cluster)).toHaveLength(1);
  delete claims.objects.get("data-db-0")!.metadata.annotations!["pulumi-etcd/members"];
  expect(await checkVolumes(cluster)).toEqual([]);
  await beginBootstrap(cluster);
  expect(claims.objects.get("db-bootstrap")?.data).toEqual(closedBootstrap(cluster.spec));
});

test("marks have their own field manager, so that no other apply removes them", async () => {
  const claims = new Claims();
  await markVolumes(new Cluster(claims.ports(), plainSpec()));
  expect([...claims.managers]).toEqual(["pulumi-etcd-volumes"]);
});

describe("volumes of members that have left", () => {
  /** Five members, of which two have left. */
  async function shrunk(): Promise<Claims> {
    const claims = new Claims();
    await markVolumes(new Cluster(claims.ports(), plainSpec(5)));
    await markVolumes(new Cluster(claims.ports(), plainSpec(3)));
    for (const ordinal of [3, 4]) await markLeft(new Cluster(claims.ports(), plainSpec(3)), ordinal);
    return claims;
  }

  test("are kept and marked, and the other members can be recreated without them", async () => {
    const claims = await shrunk();
    expect(claims.objects.get("data-db-4")?.metadata.annotations).toEqual({
      "argocd.argoproj.io/compare-options": "IgnoreExtraneous",
      "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
      "pulumi-etcd/member-left": "1970-01-01T00:00:00.000Z",
    });
    expect(await checkVolumes(new Cluster(claims.ports(), plainSpec(3)))).toEqual([]);
  });

  test("are refused for new members, with the command that deletes them", async () => {
    const claims = await shrunk();
    const cluster = new Cluster(claims.ports(), plainSpec(5));
    const [problem] = await usedVolumes(cluster, 3, 3);
    expect(problem?.rule).toMatch(/^PersistentVolumeClaim data\/data-db-3, data\/data-db-4 have the data of members/);
    expect(problem?.fix).toContain("(`kubectl -n data delete pvc data-db-3 data-db-4`)");
    const [held] = await usedVolumes(cluster, 4, 5);
    expect(held?.fix).toContain(
      "(`kubectl -n data delete pvc data-db-4 --wait=false`, then `kubectl -n data delete pod db-4`)",
    );
    for (const name of ["data-db-3", "data-db-4"]) claims.objects.delete(name);
    expect(await usedVolumes(cluster, 3, 3)).toEqual([]);
  });

  test("are refused for a new cluster, too", async () => {
    const claims = await shrunk();
    for (const ordinal of [0, 1, 2]) claims.objects.delete(`data-db-${ordinal}`);
    const [problem] = await checkVolumes(new Cluster(claims.ports(), plainSpec(5)));
    expect(problem?.fix).toContain("delete pvc data-db-3 data-db-4`)");
  });

  test("a missing volume is not marked, which would create it", async () => {
    const claims = new Claims();
    await markLeft(new Cluster(claims.ports(), plainSpec(3)), 3);
    expect([...claims.objects]).toEqual([]);
  });
});
