import { bundleCopyName, certificateName, type EtcdSpec, trustBundleName } from "../../../../config";
import { Cluster } from "../../../../engine/cluster/cluster";
import { observe } from "../../../../engine/cluster/observe";
import { FatalError } from "../../../../engine/cluster/wait";
import type { Ports } from "../../../../engine/ports";
import { hashOf, renderStage } from "../../../../engine/restarts/render";
import { issuersOf } from "../../../../engine/sources/issuers";
import { extendTrust, previewRollout, previewTrust, runRollout } from "../../../../engine/update";
import { BRIDGE, PLAIN, renderWorkload, TLS } from "../../../../manifests";
import { givenSpec, OWNER, ownCaSpec, plainSpec, Scenario, tlsSpec, up } from "../../../simulation/world";
import { authority } from "../../../simulation/world/leaves";
import { override } from "../../../simulation/world/override";
import { ANY_NAME } from "../../../simulation/world/specs";

const tls = tlsSpec(3, { rollout: { stepTimeout: "60s" } });
const plain = plainSpec(3, { rollout: { stepTimeout: "60s" } });
const request = (spec: EtcdSpec, more: object = {}) => ({ spec, owner: OWNER, ...more });

/** The message of an update's error. */
const fails = (scenario: Scenario, engine: (ports: Ports) => Promise<unknown>): Promise<string> =>
  scenario.faults.run(engine).then(
    () => "succeeded",
    (error: Error) => error.message,
  );

describe("an update is refused, and nothing changes, for", () => {
  test("the cluster of another stack, in preview and in an update without preview", async () => {
    const scenario = await Scenario.settled(tls);
    const foreign = { spec: tls, owner: "organization/other/test" };
    const before = scenario.world.workload?.applied;
    for (const update of [previewRollout, runRollout]) {
      const message = await fails(scenario, (ports) => update(ports, foreign, tls));
      expect(message).toContain(`belongs to ${OWNER}`);
    }
    expect(scenario.world.workload?.applied).toBe(before);
  });

  test("a workload that somebody has recreated: the error says what to do", async () => {
    const scenario = await Scenario.settled(tls);
    const workload = scenario.world.workload!;
    const without = (ports: Ports): Ports => ({
      ...ports,
      kube: override(ports.kube, {
        workload: async (of) => {
          const live = await ports.kube.workload(of);
          return live && { ...live, annotations: {} };
        },
      }),
    });
    for (const update of [previewRollout, runRollout]) {
      const message = await fails(scenario, (ports) => update(without(ports), request(tls), tls));
      expect(message).toContain("somebody has recreated its StatefulSet data/db without the annotations of this stack");
      expect(message).toContain("kubectl -n data delete statefulset db --cascade=orphan");
      expect(await fails(scenario, (ports) => update(without(ports), request(tls)))).toContain(
        "has no owner annotation",
      );
    }
    expect(scenario.world.workload).toBe(workload);
  });

  test("two operations in one update, before the cluster is checked", async () => {
    const scenario = await Scenario.settled(tls);
    const both = tlsSpec(3, { tls: { issuerRef: { name: "nobody-knows", kind: "Issuer" }, rotate: "now" } });
    const message = await fails(scenario, (ports) => previewRollout(ports, request(both), tls));
    expect(message).toContain("only one TLS reconfiguration operation is allowed at a time");
  });

  test.each([
    ["https", plain, "absent", "Start the cluster with TLS as before"],
    ["http", tls, "set", "Start the cluster without TLS"],
  ])("a new cluster on the volumes of a cluster with %s peer URLs", async (scheme, spec, value, fix) => {
    const scenario = new Scenario(spec);
    const metadata = { name: "data-db-0", annotations: { "pulumi-etcd/peer-scheme": scheme } };
    const message = await fails(scenario, (ports) => {
      const get: Ports["kube"]["get"] = async (apiVersion, kind, namespace, name) =>
        kind === "PersistentVolumeClaim"
          ? { apiVersion, kind, metadata }
          : ports.kube.get(apiVersion, kind, namespace, name);
      return previewRollout({ ...ports, kube: { ...ports.kube, get } }, request(spec));
    });
    expect(message).toContain(`etcd:tls = "${value}"`);
    expect(message).toContain(fix);
  });
});

test("a plain cluster names no issuers", () => {
  expect(issuersOf(plain)).toEqual([]);
});

describe("in addition to Pulumi's own resources, an update handles", () => {
  test("a deleted Certificate, which is restored as planned", async () => {
    const scenario = await Scenario.settled(tls);
    const name = certificateName(tls, "peer");
    scenario.world.certManager.delete(name);
    const { settled: ca } = scenario.state.trust!;
    const preview = await scenario.faults.run((ports) => previewRollout(ports, request(tls, { finalCas: ca }), tls));
    expect(preview.plan).toContain(`restore Certificate ${name}`);
    const { steps } = await scenario.faults.run((ports) => runRollout(ports, request(tls, { finalCas: ca }), tls));
    expect(steps).toContain(`restore Certificate ${name}`);
    expect(scenario.world.certManager.certificates.has(name)).toBe(true);
    scenario.verify();
  });

  test("another CA of the same issuer: all leaves are reissued between widening and settling", async () => {
    const scenario = await Scenario.settled(tls);
    scenario.world.certManager.addIssuer("Issuer", "ca-a", { authority: authority("successor") });
    const { planned, recorded } = await scenario.once(tls);
    expect(recorded.filter((step) => step.startsWith("reissue"))).toHaveLength(3);
    expect(recorded).toContain("trust bundle: drop CN=ca-a");
    expect(recorded).toEqual(planned);
    scenario.checkReached(tls);
    scenario.verify();
  });

  test("Secrets of other names: members mount them, with their present leaves, while the trust bundle is widened", async () => {
    const scenario = await Scenario.settled(tls);
    const certificates = [{ alias: "peer", secretName: "peers" }];
    const other = tlsSpec(3, {
      rollout: { stepTimeout: "60s" },
      tls: { issuerRef: { name: "ca-b", kind: "Issuer" }, certificates },
    });
    const { planned, recorded } = await scenario.once(other);
    expect(recorded).toEqual(planned);
    for (const member of ["db-0", "db-1", "db-2"]) {
      const restarts = recorded.filter((step) => step.endsWith(`restart ${member}`));
      expect(restarts).toEqual([`widen: restart ${member}`, `settle: restart ${member}`]);
    }
    scenario.checkReached(other);
    scenario.verify();
  });
});

test("after a change from the cluster's own CA to an issuer, the old rotation token does not rotate the new certificates", async () => {
  const scenario = new Scenario(ownCaSpec(3, { rotate: "1" }));
  await scenario.once(ownCaSpec(3, { rotate: "1" }));
  const issued = tlsSpec(3, { tls: { issuerRef: { name: "ca-a", kind: "Issuer" }, rotate: "1" } });
  const { planned, recorded } = await scenario.once(issued);
  expect(recorded).toEqual(planned);
  expect(recorded.filter((step) => step.startsWith("reissue"))).toEqual([]);
  const again = await scenario.once(issued);
  expect([...again.planned, ...again.recorded]).toEqual([]);
});

describe("an update that adds TLS and is killed in its first pass", () => {
  async function killedAt(eviction: number): Promise<Scenario> {
    const scenario = await Scenario.settled(plain);
    let evictions = 0;
    const killed = scenario.faults.run((ports) => {
      const evict: Ports["kube"]["evict"] = async (...pod) => {
        evictions += 1;
        if (evictions === eviction) throw new FatalError("ETCD_UNEXPECTED", "killed");
        return ports.kube.evict(...pod);
      };
      return up({ ...ports, kube: { ...ports.kube, evict } }, tls, scenario.state);
    });
    await expect(killed).rejects.toThrow("killed");
    return scenario;
  }

  test("is continued by the walk, without widening the trust bundle", async () => {
    const scenario = await killedAt(2);
    const { planned, recorded } = await scenario.once(tls);
    expect(recorded).toEqual(planned);
    const passes = recorded.filter((step) => step.includes("restart ")).map((step) => step.split(":")[0]);
    expect(passes).toEqual([...Array(2).fill("pass 1/2"), ...Array(3).fill("pass 2/2")]);
  });

  test("can continue with another issuer: members without TLS get it while the trust bundle is widened", async () => {
    const scenario = await killedAt(2);
    const other = tlsSpec(3, { rollout: { stepTimeout: "60s" }, tls: { issuerRef: { name: "ca-b", kind: "Issuer" } } });
    const { planned, recorded } = await scenario.once(other);
    expect(recorded).toEqual(planned);
    scenario.checkReached(other);
    scenario.verify();
  });
});

describe("a change of the source that is killed after the old CA was dropped from the trust bundle, and then", () => {
  const moved = ["widen", "settle"];
  const movedLater = ["widen", "move", "settle"];

  test.each<[string, EtcdSpec, EtcdSpec, EtcdSpec, string[]]>([
    ["reverted, with leaves that every member still trusts", tlsSpec(), ownCaSpec(), tlsSpec(), moved],
    ["changed to a new CA", ownCaSpec(), tlsSpec(), ownCaSpec(3, { ca: { generation: 3 } }), movedLater],
    ["changed to other existing Secrets", givenSpec(), ownCaSpec(), givenSpec(3, "others"), movedLater],
  ])("%s: the update does what the preview showed", async (_, before, interrupted, after, expected) => {
    const scenario = await Scenario.settled(before);
    const bundle = () => scenario.world.configMaps.get(trustBundleName(before))?.data?.["ca.crt" as never];
    const first = bundle();
    let wide: unknown;
    const killed = scenario.faults.run((ports) => {
      const apply: Ports["kube"]["apply"] = async (object, options) => {
        const applied = await ports.kube.apply(object, options);
        if (object.kind === "ConfigMap" && wide !== undefined && bundle() !== wide)
          throw new FatalError("ETCD_UNEXPECTED", "killed");
        if (object.kind === "ConfigMap" && bundle() !== first) wide ??= bundle();
        return applied;
      };
      return up({ ...ports, kube: { ...ports.kube, apply } }, interrupted, scenario.state);
    });
    await expect(killed).rejects.toThrow("killed");
    const { planned, recorded } = await scenario.once(after);
    expect(recorded).toEqual(planned);
    const passes = recorded.flatMap((step) => (step.includes("restart db-1") ? [step.split(":")[0]] : []));
    expect(passes).toEqual(expected);
    scenario.checkReached(after);
    scenario.verify();
  });
});

test("with `alsoPlaintext`, the plan names the stage of peers and clients; removing it is a separate walk", async () => {
  const withPlaintext = tlsSpec(3, {
    tls: { issuerRef: { name: "ca-a", kind: "Issuer" }, client: { alsoPlaintext: true } },
  });
  const scenario = await Scenario.settled(plain);
  const { recorded } = await scenario.once(withPlaintext);
  expect(recorded).toContain("pass 2/2: set the member template to tls (clients: bridge)");
  const { recorded: removed, planned } = await scenario.once(tls);
  expect(removed).toEqual(planned);
  expect(removed[0]).toBe("pass 1/1: set the member template to tls");
  scenario.verify();
});

describe("an issuer whose CA cannot be seen", () => {
  const tls = tlsSpec(3, { rollout: { stepTimeout: "60s" }, tls: { issuerRef: { name: "ca-a" }, ...ANY_NAME } });

  async function unseen(spec: EtcdSpec, scenario: Scenario) {
    scenario.world.certManager.addIssuer("Issuer", "ca-a", { type: "vault", authority: authority("ca-a") });
    return scenario.faults.run(async (ports) => ({
      trust: await previewTrust(ports, request(spec)),
      rollout: await previewRollout(ports, request(spec), scenario.state.spec),
    }));
  }

  test("leads to a note if members run TLS: the preview does not know whether the CA is new", async () => {
    const { trust } = await unseen(tls, await Scenario.settled(tls));
    expect(trust.plan).toEqual(["ask Issuer ca-a for its CA"]);
    expect(trust.notes.join()).toContain("cannot tell whether the issuer has a new CA");
  });

  test("leads to no note if no member runs TLS, and the walk is planned", async () => {
    const { trust, rollout } = await unseen(tls, await Scenario.settled(plain));
    expect(trust.notes).toEqual([]);
    expect(rollout.plan.filter((step) => step.includes("restart"))).toHaveLength(6);
  });
});

describe("members that cannot be asked", () => {
  const members = async (scenario: Scenario, cluster: (ports: Ports) => Cluster) =>
    fails(scenario, async (ports) => cluster(ports).members(await ports.kube.pods(tls)));

  test("because the client certificate is not known", async () => {
    const message = await members(await Scenario.settled(tls), (ports) => new Cluster(ports, plain));
    expect(message).toBe("data/db: members serve TLS, but no client certificate is known");
  });

  test("with the client certificate, because its Secret is gone, are asked with their own leaf", async () => {
    const scenario = await Scenario.settled(tls);
    scenario.world.certManager.secrets.delete("db-client-cert");
    const { members: found } = await scenario.faults.run((ports) => observe(new Cluster(ports, tls)));
    expect(found).toHaveLength(3);
  });

  test("because every Secret is gone", async () => {
    const scenario = await Scenario.settled(tls);
    scenario.world.certManager.secrets.clear();
    const message = await members(scenario, (ports) => new Cluster(ports, tls));
    expect(message).toContain("Secret data/db-client-cert (the client certificate) is missing");
    const { silence } = await scenario.faults.run((ports) => observe(new Cluster(ports, tls)));
    expect(silence).toBe(message);
  });

  test("because the trust bundle is gone, and the Secrets do not name their CA", async () => {
    const scenario = await Scenario.settled(tls);
    const { configMaps, certManager } = scenario.world;
    configMaps.delete(trustBundleName(tls));
    configMaps.delete(bundleCopyName(tls));
    for (const [name, secret] of certManager.secrets) certManager.secrets.set(name, { ...secret, ca: "" });
    const message = await members(scenario, (ports) => new Cluster(ports, tls));
    expect(message).toContain(`ConfigMap data/${trustBundleName(tls)} with the trusted CAs is missing`);
  });
});

describe("a walk", () => {
  test("cannot render a stage with TLS without known certificates", () => {
    const rendering = { spec: plain, owner: OWNER, trustRevision: "x" };
    expect(() => renderStage(rendering, BRIDGE, true)).toThrow("data/db: members need TLS for this step");
    expect(hashOf(rendering, BRIDGE)).toBeUndefined();
    expect(hashOf(rendering, PLAIN)).toMatch(/^[0-9a-f]{16}$/);
    expect(hashOf({ spec: tls, owner: OWNER, tls: tls.tls! }, TLS)).toBeUndefined();
  });
});

describe("a walk that is stopped", () => {
  const other = plainSpec(3, { rollout: { stepTimeout: "60s" }, extraArgs: { "snapshot-count": 5000 } });

  /** Runs an update, and calls `disturb` right after each of these calls. */
  async function disturbed(call: "evict" | "apply", disturb: (scenario: Scenario) => void): Promise<string> {
    const scenario = await Scenario.settled(plain);
    return fails(scenario, (ports) => {
      const first = ports.kube[call] as (...args: unknown[]) => Promise<never>;
      const changed = async (...args: unknown[]) => {
        const answer = await first(...args);
        disturb(scenario);
        return answer;
      };
      return runRollout({ ...ports, kube: { ...ports.kube, [call]: changed } }, request(other), plain);
    });
  }

  test("because the workload is gone", async () => {
    const message = await disturbed("apply", ({ world }) => {
      world.workload = undefined;
    });
    expect(message).toBe("StatefulSet db is gone");
  });

  test("because somebody has changed the workload", async () => {
    const message = await disturbed("evict", ({ world }) => world.people.editImage("example.org/etcd", "another"));
    expect(message).toMatch(
      /^StatefulSet db has another template .*containers\[etcd\]\.image\)\. Run the update again/,
    );
  });

  test("because no member can take over from the leader", async () => {
    const scenario = await Scenario.settled(plain);
    const { raft } = scenario.world;
    for (const member of raft.members) member.isLearner = member !== raft.leader;
    raft.changed();
    const message = await fails(scenario, (ports) => runRollout(ports, request(other), plain));
    expect(message).toMatch(/db-\d is the leader, and no other ready voter can take over/);
  });
});

test("widening the trust bundle to the same CAs again does nothing", async () => {
  const scenario = await Scenario.settled(tls);
  const { steps, caBundle, finalCas: ca } = await scenario.faults.run((ports) => extendTrust(ports, request(tls)));
  expect(steps).toEqual(["ask Issuer ca-a for its CA"]);
  expect(caBundle).toBe(ca);
});

test("if somebody removed the template's annotations, the template is set again and no member restarts", async () => {
  const scenario = await Scenario.settled(plain);
  const { template } = scenario.world.workload!.object.spec;
  const bare = { ...template, metadata: { ...template.metadata, annotations: {} } };
  const object = renderWorkload(plain, { stage: PLAIN }, { owner: OWNER });
  scenario.world.applyWorkload({ ...object, spec: { ...(object.spec as object), template: bare } });
  scenario.world.timeline.advance(5000);
  const { plan } = await scenario.faults.run((ports) => previewRollout(ports, request(plain), plain));
  expect(plan).toEqual(["pass 1/1: set the member template to plain"]);
});
