import { parseHosts, parseSpec } from "../../../config";
import {
  BOOTSTRAP_KEYS,
  closedBootstrap,
  joiningBootstrap,
  type MemberSpec,
  openBootstrap,
  PLAIN,
  renderBootstrap,
  renderWorkload,
  settlesMember,
} from "../../../manifests";
import { bootstrapFile, bootstrapIn } from "../../../manifests/hosts/layout";

const { spec } = parseSpec({ namespace: "data", name: "db" });
const hosts = parseHosts({
  hosts: [
    { name: "a", address: "10.0.0.1" },
    { name: "b", address: "fd00::2" },
    { name: "c", address: "10.0.0.3" },
  ],
}).spec;

test("an open bootstrap lists the URLs on which the members listen", () => {
  expect(openBootstrap(spec, "tls")).toEqual({
    ETCD_INITIAL_CLUSTER: [0, 1, 2].map((i) => `db-${i}=https://db-${i}.db-pods.data.svc.cluster.local:2380`).join(","),
    ETCD_INITIAL_CLUSTER_STATE: "new",
  });
  for (const stage of ["plain", "bridge"] as const)
    expect(openBootstrap(hosts, stage).ETCD_INITIAL_CLUSTER).toBe(
      "a=http://10.0.0.1:2380,b=http://[fd00::2]:2380,c=http://10.0.0.3:2380",
    );
});

/** etcd refuses a list that lacks the member itself, or that has a URL twice. */
test("a closed bootstrap lists URLs on which nothing listens", () => {
  expect(closedBootstrap(spec)).toEqual({
    ETCD_INITIAL_CLUSTER: "db-0=http://127.0.0.1:1,db-1=http://127.0.0.1:2,db-2=http://127.0.0.1:3",
    ETCD_INITIAL_CLUSTER_STATE: "existing",
  });
  expect(closedBootstrap(hosts).ETCD_INITIAL_CLUSTER).toMatch(/^a=.*:1,b=.*:2,c=.*:3$/);
});

interface Container {
  args: string[];
  env: { name: string; valueFrom?: { configMapKeyRef?: { name: string; key: string; optional?: boolean } } }[];
}

test("pods read the bootstrap from a ConfigMap that must exist", () => {
  const map = renderBootstrap(spec, closedBootstrap(spec));
  const workload = renderWorkload(spec, { stage: PLAIN });
  const { containers } = (workload.spec as { template: { spec: { containers: Container[] } } }).template.spec;
  const refs = containers[0]!.env.flatMap(({ name, valueFrom }) =>
    valueFrom?.configMapKeyRef ? [{ variable: name, ...valueFrom.configMapKeyRef }] : [],
  );
  expect(refs).toEqual(BOOTSTRAP_KEYS.map((key) => ({ variable: key, name: map.metadata.name, key })));
  expect(Object.keys(map.data as object).sort()).toEqual([...BOOTSTRAP_KEYS].sort());
  expect(map.metadata).toMatchObject({ name: "db-bootstrap", namespace: "data" });
  // etcd refuses to start if a flag and its variable are both set.
  expect(containers[0]!.args.filter((arg) => /^--initial-cluster(-state)?=/.test(arg))).toEqual([]);
});

test("services on hosts read the bootstrap from an EnvironmentFile", () => {
  const specOfHosts: MemberSpec = hosts;
  const { path, content } = bootstrapFile(specOfHosts.hosts!, openBootstrap(hosts, "plain"));
  const units = (
    renderWorkload(hosts, { stage: PLAIN }).spec as {
      template: { units: Record<string, string> };
    }
  ).template.units;
  for (const unit of Object.values(units)) {
    expect(unit).toContain(`\nEnvironmentFile=${path}\n`);
    expect(unit).not.toMatch(/--initial-cluster(-state)?=/);
  }
  expect(bootstrapIn(content)).toEqual(openBootstrap(hosts, "plain"));
  // A file that a user wrote has no quotes.
  expect(bootstrapIn("ETCD_INITIAL_CLUSTER=a=http://x:2380\nETCD_INITIAL_CLUSTER_STATE=existing")).toEqual({
    ETCD_INITIAL_CLUSTER: "a=http://x:2380",
    ETCD_INITIAL_CLUSTER_STATE: "existing",
  });
  expect(bootstrapIn("ETCD_INITIAL_CLUSTER=a=http://x:2380")).toBeUndefined();
});

describe("while a member is being added", () => {
  const url = (ordinal: number) => `https://db-${ordinal}.db-pods.data.svc.cluster.local:2380`;
  const members = [0, 1, 2, 3].map((ordinal) => ({ id: `a${ordinal}`, peerUrls: [url(ordinal)] }));
  const joining = joiningBootstrap(spec, 3, members);

  test("the list has all URLs, and names only the new member", () => {
    expect(joining).toEqual({
      ETCD_INITIAL_CLUSTER: `a0=${url(0)},a1=${url(1)},a2=${url(2)},db-3=${url(3)}`,
      ETCD_INITIAL_CLUSTER_STATE: "existing",
    });
  });

  test("the settings show which members were there before", () => {
    const inCluster = (bootstrap: typeof joining) =>
      [0, 1, 2, 3].filter((each) => settlesMember(spec, bootstrap, each));
    expect(inCluster(joining)).toEqual([]);
    expect(inCluster(closedBootstrap(spec))).toEqual([0, 1, 2]);
    expect(settlesMember(spec, undefined, 1)).toBe(false);
  });
});

/** Otherwise a change of `replicas` would restart every member. */
test("the member template does not depend on the number of members", () => {
  const templateFor = (replicas: number) =>
    (renderWorkload({ ...spec, replicas }, { stage: PLAIN }).spec as { template: unknown }).template;
  expect(templateFor(5)).toEqual(templateFor(1));
});
