import type { EtcdSpec } from "../../../../config";
import { platformPorts } from "../../../../engine/cluster";
import { withLease } from "../../../../engine/cluster/lease";
import { destroyHosts } from "../../../../engine/hosts";
import { Failure, type HostsPorts, type Ports } from "../../../../engine/ports";
import type { KubeObject } from "../../../../manifests";

const target = { name: "db", namespace: "data", rollout: { stepTimeoutSeconds: 60 } };

/** An API server with optimistic locking, and a clock that jumps. */
class Server {
  object: (KubeObject & { metadata: { resourceVersion?: string } }) | undefined;
  now = Date.parse("2030-01-01");
  /** How far the wall clock is ahead, in milliseconds. */
  offset = 0;
  evictions = 0;
  renewals = 0;
  renewalMs = 0;
  /** Whether the next write succeeds but reports a conflict. */
  losesAnswer = false;
  #version = 0;

  ports(): Ports {
    const kube = {
      get: async () => structuredClone(this.object),
      create: async (object: KubeObject) => {
        if (this.object) throw new Failure("conflict", "Conflict: exists");
        return this.#store(object);
      },
      replace: async (object: KubeObject) => {
        const { resourceVersion } = object.metadata as { resourceVersion?: string };
        if (resourceVersion !== this.object?.metadata.resourceVersion)
          throw new Failure("conflict", "Conflict: changed");
        this.renewals += 1;
        this.now += this.renewalMs;
        const stored = this.#store(object);
        if (this.losesAnswer) {
          this.losesAnswer = false;
          throw new Failure("conflict", "Conflict: it was sent again");
        }
        return stored;
      },
      deletePod: async () => "deleted" as const,
      evict: async () => {
        this.evictions += 1;
        return "evicted" as const;
      },
      pods: async () => [],
      list: async () => [],
      apply: async (object: KubeObject) => object,
      delete: async () => {},
      replaceStatus: async () => {},
      workload: async () => undefined,
      annotatePod: async () => {},
      somethingNew: async () => {},
    };
    const etcd = { updatePeerUrls: async () => {}, moveLeader: async () => {}, setDowngrade: async () => {} };
    const clock = {
      now: () => this.now,
      machine: () => this.now + this.offset,
      monotonic: () => this.now,
      sleep: async (ms: number) => {
        this.now += ms;
      },
    };
    return { kube, etcd, clock, report: { step: () => {} } } as unknown as Ports;
  }

  /** Gives the Lease to another holder. `alive`: the holder renews it before every read. */
  heldBy(holder: string, alive: boolean): void {
    this.#store({
      apiVersion: "coordination.k8s.io/v1",
      kind: "Lease",
      metadata: { name: "db-rollout", namespace: "data" },
      spec: { holderIdentity: holder, renewTime: "2030-01-01T00:00:00.000000Z" },
    });
    if (!alive) return;
    let looks = 0;
    const stored = this.object;
    Object.defineProperty(this, "object", {
      configurable: true,
      get: () => ({ ...stored, spec: { holderIdentity: holder, renewTime: `look ${looks++}` } }),
    });
  }

  #store(object: KubeObject): KubeObject {
    this.#version += 1;
    const metadata = { ...object.metadata, resourceVersion: String(this.#version) };
    Object.defineProperty(this, "object", { value: { ...object, metadata }, writable: true, configurable: true });
    return { ...object, metadata };
  }
}

const specOf = ({ object }: Server) => (object?.spec ?? {}) as { holderIdentity?: string; renewTime?: string };
const holderOf = (server: Server) => specOf(server).holderIdentity;

test("the Lease is acquired, names its holder, and is released", async () => {
  const server = new Server();
  const during = await withLease(server.ports(), target, "me", async () => holderOf(server));
  expect(during).toBe("me");
  expect(holderOf(server)).toBe("");
});

test("no member is evicted on a health check from before a slow renewal, but the next attempt works", async () => {
  const server = new Server();
  await withLease(server.ports(), target, "me", async ({ kube }) => {
    server.now += 6000;
    server.renewalMs = 32_000;
    await expect(kube.evict("data", "db-0", "uid")).rejects.toMatchObject({ kind: "unreached" });
    expect(server.evictions).toBe(0);
    server.renewalMs = 100;
    await kube.evict("data", "db-0", "uid");
  });
  expect(server.evictions).toBe(1);
});

test("the Lease is released after a failed update", async () => {
  const server = new Server();
  const failing = withLease(server.ports(), target, "me", async () => {
    throw new Error("no quorum");
  });
  await expect(failing).rejects.toThrow("no quorum");
  expect(holderOf(server)).toBe("");
});

test("a second update waits until the deadline, and its error names the holder", async () => {
  const server = new Server();
  server.heldBy("other-host/17", true);
  const waiting = withLease(server.ports(), target, "me", async () => "ran");
  await expect(waiting).rejects.toThrow(/waited 60 s .*other-host\/17 holds the Lease data\/db-rollout/);
});

test("the Lease of a killed update is taken over after its duration", async () => {
  const server = new Server();
  server.heldBy("dead-host/17", false);
  const before = server.now;
  await expect(withLease(server.ports(), target, "me", async () => "ran")).resolves.toBe("ran");
  expect(server.now - before).toBeGreaterThanOrEqual(15_000);
});

test("an update that has lost the Lease changes nothing more", async () => {
  const server = new Server();
  const losing = withLease(server.ports(), target, "me", async (guarded) => {
    await guarded.kube.evict("data", "db-0", "uid");
    server.heldBy("other-host/17", false);
    server.now += 6000;
    await guarded.kube.evict("data", "db-1", "uid");
  });
  await expect(losing).rejects.toThrow("another update (other-host/17) has taken over");
  expect(server.evictions).toBe(1);
});

test("an update whose Lease was deleted changes nothing more", async () => {
  const server = new Server();
  const losing = withLease(server.ports(), target, "me", async (guarded) => {
    server.object = undefined;
    server.now += 6000;
    await guarded.kube.evict("data", "db-1", "uid");
  });
  await expect(losing).rejects.toThrow("somebody has deleted the Lease data/db-rollout");
  expect(server.evictions).toBe(0);
});

test("a second update waits for `lockTimeout`", async () => {
  const server = new Server();
  server.heldBy("other-host/17", true);
  const patient = { ...target, rollout: { ...target.rollout, lockTimeoutSeconds: 600 } };
  await expect(withLease(server.ports(), patient, "me", async () => "ran")).rejects.toThrow("waited 600 s");
});

test.each<[string, (kube: Ports["kube"]) => Promise<unknown>]>([
  ["members", (kube) => kube.pods({} as never)],
  ["a Certificate", (kube) => kube.get("cert-manager.io/v1", "Certificate", "data", "db-peer-cert")],
  ["requests", (kube) => kube.list("cert-manager.io/v1", "CertificateRequest", "data")],
])("the Lease is renewed while a wait polls %s", async (_, poll) => {
  const server = new Server();
  await withLease(server.ports(), target, "me", async (guarded) => {
    const first = specOf(server).renewTime;
    server.now += 6000;
    await poll(guarded.kube);
    expect(specOf(server).renewTime).not.toBe(first);
  });
});

test("a renewal reads the Lease only if somebody has changed it, and keeps that change", async () => {
  const server = new Server();
  const ports = server.ports();
  const get = jest.spyOn(ports.kube, "get");
  await withLease(ports, target, "me", async ({ kube }) => {
    get.mockClear();
    server.now += 6000;
    await kube.evict("data", "db-0", "uid");
    expect([server.renewals, get.mock.calls.length]).toEqual([1, 0]);
    await kube.replace({ ...server.object, metadata: { ...server.object.metadata, annotations: { a: "b" } } });
    server.now += 6000;
    await kube.evict("data", "db-1", "uid");
    expect([server.renewals, server.object.metadata.annotations]).toEqual([3, { a: "b" }]);
  });
});

test("calls at the same time renew the Lease once", async () => {
  const server = new Server();
  await withLease(server.ports(), target, "me", async ({ kube }) => {
    server.now += 6000;
    const get = (name: string) => kube.get("v1", "Secret", "data", name);
    await Promise.all([get("db-server-cert"), get("db-peer-cert"), get("db-client-cert")]);
    expect(server.renewals).toBe(1);
  });
});

test.each([
  ["set back", -3_600_000],
  ["set forward", 3_600_000],
])("the Lease is renewed although the wall clock was %s", async (_, offset) => {
  const server = new Server();
  await withLease(server.ports(), target, "me", async ({ kube }) => {
    server.offset = offset;
    server.now += 6000;
    await kube.evict("data", "db-0", "uid");
    expect(server.renewals).toBe(1);
  });
});

test("the Lease is renewed after the machine slept, which only the wall clock shows", async () => {
  const server = new Server();
  await withLease(server.ports(), target, "me", async ({ kube }) => {
    server.offset = 20_000;
    server.heldBy("other-host/17", false);
    await expect(kube.evict("data", "db-0", "uid")).rejects.toThrow("another update (other-host/17) has taken over");
    expect(server.evictions).toBe(0);
  });
});

test("an update keeps the Lease if the answer to a renewal is lost", async () => {
  const server = new Server();
  await withLease(server.ports(), target, "me", async ({ kube }) => {
    server.now += 6000;
    server.losesAnswer = true;
    await expect(kube.evict("data", "db-0", "uid")).resolves.toBe("evicted");
  });
});

test.each(["create", "replace", "annotatePod", "workload", "somethingNew"])(
  "an update that has lost the Lease cannot call %s",
  async (name) => {
    const server = new Server();
    await withLease(server.ports(), target, "me", async ({ kube }) => {
      server.heldBy("other-host/17", false);
      server.now += 6000;
      const call = (kube as unknown as { [name: string]: (object: unknown) => Promise<unknown> })[name]!;
      await expect(call({ metadata: {} })).rejects.toThrow("another update (other-host/17) has taken over");
    });
  },
);

test("an update that has lost the Lease cannot change etcd or hosts", async () => {
  const server = new Server();
  const hosts = { occupied: async () => [], start: async () => [] };
  const ports = { ...server.ports(), hosts } as unknown as HostsPorts;
  await withLease(ports, target, "me", async (guarded) => {
    server.heldBy("other-host/17", false);
    server.now += 6000;
    await expect(guarded.etcd.setDowngrade({} as never, "3.6", 1000)).rejects.toThrow("has taken over");
    await expect(guarded.hosts.start([])).rejects.toThrow("has taken over");
    await expect(guarded.hosts.occupied()).resolves.toEqual([]);
  });
});

test("methods that only read run on the port itself and can use its private fields", async () => {
  class Port {
    #answer = "issuer";
    issuer() {
      return this.#answer;
    }
  }
  const server = new Server();
  const ports = server.ports();
  const kube = Object.assign(new Port(), ports.kube);
  await withLease({ ...ports, kube } as unknown as Ports, target, "me", async (guarded) => {
    expect((guarded.kube as unknown as Port).issuer()).toBe("issuer");
  });
});

test("without a holder there is no Lease", async () => {
  const server = new Server();
  await withLease(server.ports(), target, undefined, async () => undefined);
  expect(server.object).toBeUndefined();
});

test("hosts are not removed while another update changes them", async () => {
  const server = new Server();
  let removals = 0;
  const survey = async () => [{ name: "a", owner: "me", hasTemplate: true, isForeign: true }];
  const hosts = { survey, dependents: async () => [], keep: async () => {}, uninstall: async () => void removals++ };
  const { kube: _, ...others } = server.ports();
  const lock = { ...platformPorts(server.ports()).lock, remove: async () => {} };
  const ports = { ...others, lock, hosts } as unknown as HostsPorts;
  const spec = { ...target, hosts: { service: "etcd" } } as unknown as EtcdSpec;
  await destroyHosts(ports, spec, { owner: "me" }, "me");
  expect(removals).toBe(1);
  server.heldBy("another", true);
  await expect(destroyHosts(ports, spec, { owner: "me" }, "me")).rejects.toThrow(
    "another holds the Lease data/db-rollout",
  );
  expect(removals).toBe(1);
});
