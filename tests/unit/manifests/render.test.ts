import * as fc from "fast-check";
import { classify, type EtcdSpec, memberHost, parseSpec } from "../../../config";
import {
  BRIDGE,
  finalStage,
  type KubeObject,
  type MemberTls,
  PLAIN,
  type PlaneStage,
  renderCertificates,
  renderDisruptionBudget,
  renderNamespace,
  renderServices,
  renderTrustBundle,
  renderWorkload,
  stageOf,
  TEMPLATE_HASH,
  TLS,
  TLS_SETTINGS,
} from "../../../manifests";
import { rawConfig, tls } from "../config/arbitraries";
import { CA_A } from "./pem";

// The snapshots have the template hashes of running clusters, which keep their version.
const { spec } = parseSpec({ version: "3.7.3", tls: { issuerRef: { name: "ca" } } });
const plain = parseSpec({}).spec;
const stages = { plain: PLAIN, bridge: BRIDGE, tls: TLS };

// biome-ignore lint/suspicious/noExplicitAny: the tests read rendered JSON of many shapes
type Json = any;
const podSpec = (workload: KubeObject): Json => (workload.spec as Json).template.spec;
const container = (workload: KubeObject): Json => podSpec(workload).containers[0];
const hash = (workload: KubeObject): string => (workload.spec as Json).template.metadata.annotations[TEMPLATE_HASH];

describe("snapshots", () => {
  test.each(Object.entries(stages))("members on the stage %s", (_, stage) => {
    const trustRevision = stage === PLAIN ? undefined : "0123456789ab";
    expect(renderWorkload(spec, { stage, trustRevision }, { owner: "stack-a" })).toMatchSnapshot();
  });

  const differing = (fields: object, raw: object = {}) => {
    const etcd = parseSpec({ ...raw, tls: { issuerRef: { name: "ca" }, ...fields } }).spec;
    const workload = renderWorkload(etcd, { stage: finalStage(etcd), trustRevision: "0123456789ab" });
    const { [TEMPLATE_HASH]: _, ...annotations } = (workload.spec as Json).template.metadata.annotations;
    const tlsArgs = (args: string[]) =>
      args.filter((arg) => /^--(listen|advertise|tls|cipher|.*-file|.*-auth)/.test(arg));
    const volumes = podSpec(workload).volumes.map((volume: Json) => volume.name);
    return {
      settings: workload.metadata.annotations?.[TLS_SETTINGS],
      annotations,
      args: tlsArgs(container(workload).args),
      volumes,
    };
  };

  test.each<[string, object, object?]>([
    ["alsoPlaintext", { client: { alsoPlaintext: true } }],
    ["no client certificates", { client: { auth: "none" } }],
    ["no client certificates and alsoPlaintext", { client: { auth: "none", alsoPlaintext: true } }],
    ["only TLS 1.3", { minVersion: "TLS1.3" }],
    [
      "cipher suites",
      {
        minVersion: "TLS1.2",
        cipherSuites: ["TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"],
      },
    ],
    ["restart token", {}, { rollout: { restart: "1" } }],
  ])("TLS settings with %s", (_, fields, raw = {}) => {
    expect(differing(fields, raw)).toMatchSnapshot();
  });

  test("PetSet", () => {
    const petSet = parseSpec({ workload: { kind: "PetSet", podPlacementPolicy: "spread" } }).spec;
    const { apiVersion, kind, spec: rendered } = renderWorkload(petSet, { stage: PLAIN });
    const { template: _, ...rest } = rendered as Json;
    expect({ apiVersion, kind, rest }).toMatchSnapshot();
  });

  test("the other objects", () => {
    const around = [renderNamespace(spec), ...renderServices(spec), renderDisruptionBudget(spec)];
    expect([...around, renderTrustBundle(spec, CA_A)]).toMatchSnapshot();
  });

  test("certificates", () => {
    const wishes = {
      alias: "server",
      subject: { organizations: ["Kubernetes"], countries: ["US"] },
      duration: "8760h",
      renewBefore: "720h",
      uris: ["spiffe://cluster.local/ns/etcd"],
      privateKey: { algorithm: "ECDSA" },
    };
    const certificates = [wishes, { alias: "metrics-exporter", issuerRef: { kind: "ClusterIssuer", name: "other" } }];
    const tls = { issuerRef: { name: "ca" }, certificates, client: { allowedNames: "any" } };
    expect(renderCertificates(parseSpec({ tls }).spec)).toMatchSnapshot();
  });
});

describe("additions to the pods", () => {
  const render = (pod: object) => {
    const etcd = parseSpec({ pod }).spec;
    return renderWorkload(etcd, { stage: PLAIN });
  };

  test("appear under their Kubernetes names", () => {
    const image = "localhost/proxy:1";
    const workload = render({
      labels: { team: "storage" },
      annotations: { "example.org/owner": "storage" },
      nodeSelector: { disk: "ssd" },
      affinity: { nodeAffinity: {} },
      topologySpreadConstraints: [{ maxSkew: 1, topologyKey: "zone", whenUnsatisfiable: "ScheduleAnyway" }],
      tolerations: [{ key: "dedicated", operator: "Exists" }],
      priorityClassName: "high",
      imagePullSecrets: [{ name: "registry" }],
      serviceAccountName: "etcd",
      automountServiceAccountToken: true,
      initContainers: [{ name: "tune", image }],
      sidecars: [{ name: "proxy", image }],
      volumes: [{ name: "config", emptyDir: {} }],
    });
    const { metadata, spec: rendered } = (workload.spec as Json).template;
    expect(metadata.labels).toMatchObject({ team: "storage", "app.kubernetes.io/instance": "etcd" });
    expect(metadata.annotations).toMatchObject({ "example.org/owner": "storage", "pulumi-etcd/peer-stage": "plain" });
    const { containers, ...fields } = rendered;
    expect(containers.map(({ name }: Json) => name)).toEqual(["etcd", "proxy"]);
    expect(fields).toMatchSnapshot();
  });

  test("null removes a field of the security context, and other fields replace the default", () => {
    const { securityContext } = podSpec(render({ securityContext: { runAsUser: null, fsGroup: 5 } }));
    expect(securityContext).not.toHaveProperty("runAsUser");
    expect(securityContext).toMatchObject({ fsGroup: 5, runAsNonRoot: true });
  });

  test("have the same hash in every order of their keys, as have resources", () => {
    const sidecar = { name: "proxy", image: "localhost/proxy:1" };
    const one = { nodeSelector: { a: "1", b: "2" }, sidecars: [sidecar] };
    const other = { sidecars: [{ image: sidecar.image, name: sidecar.name }], nodeSelector: { b: "2", a: "1" } };
    expect(hash(render(other))).toBe(hash(render(one)));
    const requesting = (requests: object) =>
      hash(renderWorkload(parseSpec({ resources: { requests } }).spec, { stage: PLAIN }));
    expect(requesting({ memory: "1Gi", cpu: "1" })).toBe(requesting({ cpu: "1", memory: "1Gi" }));
  });

  test("change the template's hash, so that members restart", () => {
    expect(hash(render({ nodeSelector: { disk: "ssd" } }))).not.toBe(hash(render({})));
    expect(hash(render({}))).toBe(hash(renderWorkload(plain, { stage: PLAIN })));
  });
});

describe("options of the members", () => {
  test("flags, variables, resources and storage from the config", () => {
    const wish = {
      extraArgs: { "quota-backend-bytes": 8589934592, "auto-compaction-mode": "periodic" },
      extraEnv: [{ name: "GOGC", value: "50" }],
      resources: { limits: { memory: "1Gi" } },
      storage: { size: "2Gi", class: "" },
      imagePullPolicy: "Never",
    };
    const workload = renderWorkload(parseSpec(wish).spec, { stage: PLAIN });
    expect(container(workload)).toMatchObject({ imagePullPolicy: "Never", resources: { limits: { memory: "1Gi" } } });
    expect(container(workload).args.slice(-2)).toEqual([
      "--auto-compaction-mode=periodic",
      "--quota-backend-bytes=8589934592",
    ]);
    expect(container(workload).env.at(-1)).toEqual({ name: "GOGC", value: "50" });
    expect((workload.spec as Json).volumeClaimTemplates[0].spec).toEqual({
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: "2Gi" } },
      storageClassName: "",
    });
  });

  test("without a storage class the claim has no such field", () => {
    const { volumeClaimTemplates } = renderWorkload(plain, { stage: PLAIN }).spec as Json;
    expect(volumeClaimTemplates[0].spec).not.toHaveProperty("storageClassName");
  });

  test("pods mount the Secrets that the spec names", () => {
    const certificates = [{ alias: "peer", secretName: "my-peer" }];
    const named = parseSpec({ tls: { issuerRef: { name: "ca" }, certificates } }).spec;
    const secrets = podSpec(renderWorkload(named, { stage: TLS })).volumes.map((v: Json) => v.secret?.secretName);
    expect(secrets).toEqual(["etcd-server-cert", "my-peer", undefined]);
  });
});

describe("stages", () => {
  test("the spec determines the final stage", () => {
    const held = parseSpec({ tls: { issuerRef: { name: "ca" }, client: { alsoPlaintext: true } } }).spec;
    expect([finalStage(plain), finalStage(spec)]).toEqual([PLAIN, TLS]);
    expect(finalStage(held)).toEqual({ peer: "tls", client: "bridge" });
  });

  test.each(Object.values(stages))("can be read from the pod template: %j", (stage) => {
    const { template } = renderWorkload(spec, { stage }).spec as Json;
    expect(stageOf(template.metadata.annotations)).toEqual(stage);
  });

  test("are undefined without valid annotations", () => {
    expect(stageOf(undefined)).toBeUndefined();
    expect(stageOf({})).toBeUndefined();
    expect(stageOf({ "pulumi-etcd/peer-stage": "tls", "pulumi-etcd/client-stage": "half" })).toBeUndefined();
  });

  test("with TLS need certificates in the spec", () => {
    expect(() => renderWorkload(plain, { stage: BRIDGE })).toThrow(/needs a server certificate in the spec/);
  });
});

describe("annotations of the workload", () => {
  const final = renderWorkload(spec, { stage: TLS }, { owner: "a" });
  const passing = renderWorkload(spec, { stage: TLS }, { owner: "a", intermediate: true });

  test("an intermediate workload lacks only the annotations for Pulumi", () => {
    const keys = (workload: KubeObject) => Object.keys(workload.metadata.annotations ?? {}).sort();
    expect(keys(final)).toEqual([
      "pulumi-etcd/owner",
      "pulumi-etcd/tls",
      "pulumi.com/patchFieldManager",
      "pulumi.com/skipAwait",
    ]);
    expect(keys(passing)).toEqual(["pulumi-etcd/owner", "pulumi-etcd/tls"]);
    expect(passing.spec).toEqual(final.spec);
  });

  test("the TLS settings contain only names, and are absent on the stage plain", () => {
    const names = ["server", "peer", "client"].map((alias) => ({ alias, secretName: `etcd-${alias}-cert` }));
    expect(JSON.parse(final.metadata.annotations?.[TLS_SETTINGS] ?? "")).toEqual({
      certificates: names,
      client: { auth: "required", alsoPlaintext: false },
      cipherSuites: [],
      peer: { membersOnly: true },
    });
    expect(renderWorkload(spec, { stage: PLAIN }).metadata.annotations).not.toHaveProperty(TLS_SETTINGS);
  });

  test("the recorded TLS settings render the same pods again, for every config", async () => {
    await fc.assert(
      fc.property(withTls, (etcd) => {
        const workload = renderWorkload(etcd, { stage: BRIDGE });
        const tls: MemberTls = JSON.parse(workload.metadata.annotations?.[TLS_SETTINGS] ?? "");
        expect(renderWorkload({ ...etcd, tls }, { stage: BRIDGE })).toEqual(workload);
      }),
    );
  });

  test("TLS settings that an older record lacks have their defaults", () => {
    const { certificates } = spec.tls!;
    const older = renderWorkload({ ...spec, tls: { certificates } }, { stage: TLS });
    const open = { ...spec, tls: { ...spec.tls!, peer: undefined } };
    expect(older.spec).toEqual(renderWorkload(open, { stage: TLS }).spec);
    expect(Object.keys(JSON.parse(older.metadata.annotations?.[TLS_SETTINGS] ?? ""))).toEqual(["certificates"]);
  });

  test("the token of a rotation does not appear in a Certificate", () => {
    const rotated = parseSpec({ tls: { issuerRef: { name: "ca" }, rotate: "a-token" } }).spec;
    expect(renderCertificates(rotated)).toEqual(renderCertificates(spec));
  });

  test("the hash depends only on the pod template", () => {
    const owned = renderWorkload(spec, { stage: TLS }, { owner: "b" });
    const otherBundle = renderWorkload(spec, { stage: TLS, trustRevision: "b" });
    const slower = renderWorkload({ ...spec, rollout: { stepTimeoutSeconds: 1 } }, { stage: TLS });
    expect([hash(passing), hash(owned), hash(slower)]).toEqual([hash(final), hash(final), hash(final)]);
    expect(hash(otherBundle)).not.toBe(hash(final));
  });
});

const planeStage = fc.constantFrom<PlaneStage>("plain", "bridge", "tls");
const withTls = fc.tuple(rawConfig, tls).map(([raw, section]) => parseSpec({ ...raw, tls: section }).spec);

describe("on every stage of every accepted config", () => {
  const everyStage = async (
    check: (workload: KubeObject, etcd: EtcdSpec, stage: { peer: PlaneStage; client: PlaneStage }) => void,
  ) =>
    await fc.assert(
      fc.property(withTls, planeStage, planeStage, (etcd, peer, client) =>
        check(renderWorkload(etcd, { stage: { peer, client } }), etcd, { peer, client }),
      ),
    );

  test("no flag appears twice", async () => {
    await everyStage((workload) => {
      const names = (container(workload).args as string[]).map((arg) => arg.split("=")[0]);
      expect(names.length).toBe(new Set(names).size);
    });
  });

  test("flags name only mounted files, and every mount has a volume and is used", async () => {
    await everyStage((workload, etcd) => {
      const { args, volumeMounts } = container(workload);
      const files = (args as string[]).map((arg) => arg.slice(arg.indexOf("=") + 1)).filter((v) => v.startsWith("/"));
      const volumes = [
        ...(podSpec(workload).volumes ?? []),
        ...(workload.spec as Json).volumeClaimTemplates.map((t: Json) => t.metadata),
      ];
      for (const file of files) expect(volumeMounts.some((m: Json) => file.startsWith(`${m.mountPath}/`))).toBe(true);
      for (const mount of volumeMounts) expect(files.some((file) => file.startsWith(`${mount.mountPath}/`))).toBe(true);
      const mounted = [...volumeMounts, ...(etcd.pod?.volumes ?? [])];
      expect(volumes.map((v: Json) => v.name).sort()).toEqual(mounted.map((m: Json) => m.name).sort());
    });
  });

  test("members listen on and advertise URLs with the scheme of the stage", async () => {
    await everyStage((workload, etcd, { peer, client }) => {
      const flag = (name: string) => container(workload).args.find((arg: string) => arg.startsWith(`--${name}=`));
      const scheme = peer === "tls" ? "https" : "http";
      expect(flag("listen-peer-urls")).toBe(`--listen-peer-urls=${scheme}://0.0.0.0:2380`);
      const own = `${scheme}://$(POD_NAME).${memberHost(etcd, 0).split(".").slice(1).join(".")}:2380`;
      expect(flag("initial-advertise-peer-urls")).toBe(`--initial-advertise-peer-urls=${own}`);
      const first = flag("listen-client-urls").split("=")[1].split(":")[0];
      expect(first).toBe(client === "plain" ? "http" : "https");
      const asked = client !== "plain" && etcd.tls?.client.auth === "required";
      expect(flag("client-cert-auth") !== undefined).toBe(asked);
      expect(flag("trusted-ca-file") !== undefined).toBe(asked);
      expect(flag("cert-file") !== undefined).toBe(client !== "plain");
      const material = peer !== "plain" || client !== "plain";
      expect(flag("tls-min-version") !== undefined).toBe(material && etcd.tls?.minVersion !== undefined);
      expect(flag("cipher-suites") !== undefined).toBe(material && etcd.tls?.cipherSuites.length !== 0);
      expect(flag("peer-client-cert-auth") !== undefined).toBe(peer !== "plain");
      expect(flag("listen-metrics-urls")).toBe("--listen-metrics-urls=http://0.0.0.0:2381");
    });
  });

  test("objects are plain JSON, and the same every time", async () => {
    await everyStage((workload, etcd, stage) => {
      expect(JSON.parse(JSON.stringify(workload))).toStrictEqual(workload);
      expect(JSON.stringify(renderWorkload(etcd, { stage }))).toBe(JSON.stringify(workload));
    });
  });
});

/** Keys that may change the pods. Two configs that differ in all of them would hide a mistake in one. */
const changedKey = fc.constantFrom(
  "version",
  "image",
  "resources",
  "pod",
  "settings",
  "extraArgs",
  "extraEnv",
  "rollout",
);

test("the pod template changes exactly if classify says so", async () => {
  await fc.assert(
    fc.property(rawConfig, rawConfig, changedKey, (left, other, key) => {
      const right = { ...left, [key]: other[key] };
      const same = {
        name: "etcd",
        namespace: "etcd",
        replicas: 3,
        workload: "StatefulSet",
        storage: {},
        tls: undefined,
      };
      const [old, next] = [parseSpec({ ...left, ...same }).spec, parseSpec({ ...right, ...same }).spec];
      const changed = hash(renderWorkload(old, { stage: PLAIN })) !== hash(renderWorkload(next, { stage: PLAIN }));
      expect(classify(old, next).templateChanged).toBe(changed);
    }),
  );
});

test("TLS settings change the pod template exactly if classify says so", async () => {
  const settings = ({ client, minVersion, cipherSuites, restartPolicy }: Json) => ({
    issuerRef: { name: "ca" },
    client,
    minVersion,
    cipherSuites,
    restartPolicy,
  });
  await fc.assert(
    fc.property(tls, tls, (left, right) => {
      const [old, next] = [parseSpec({ tls: settings(left) }).spec, parseSpec({ tls: settings(right) }).spec];
      const rendered = (etcd: EtcdSpec) => hash(renderWorkload(etcd, { stage: finalStage(etcd) }));
      expect(classify(old, next).templateChanged).toBe(rendered(old) !== rendered(next));
    }),
  );
});
