import { Cluster } from "../../../engine/cluster";
import type { HostsRequest } from "../../../engine/hosts";
import { verifyMembership } from "../../../engine/update";
import { type Leaf, TestAuthority } from "../../integration/adapters/etcd/tls-material";
import { HostsCluster } from "./cluster";
import { describeWithHosts, type TestHost, testHosts } from "./test-host";
import { type ClientWay, expectUndisturbed, Writer } from "./writer";

/** A host with an etcd that somebody has set up, and that the config adopts. */
export class OwnHost {
  readonly cluster: HostsCluster<TestHost>;
  readonly host: TestHost;
  readonly authority = new TestAuthority("Kubernetes");
  readonly server: Leaf;

  constructor(readonly address: string) {
    this.cluster = new HostsCluster(testHosts(address), {
      adopt: true,
      settings: { autoCompaction: { retention: 0 } },
    });
    this.host = this.cluster.hosts[0]!;
    this.server = this.cluster.leaf(this.authority, "kubernetes");
  }

  /** Adopts the member while a client writes. Returns the number of restarts. */
  async adopt(request: HostsRequest, ways: ClientWay[]): Promise<number> {
    const writer = new Writer([this.address], ways, "adoption/").start();
    const { preview, outcome } = await this.cluster.up(request);
    expectUndisturbed(await writer.stop());
    expect(outcome.steps).toEqual(preview.plan);
    await verifyMembership(new Cluster(this.cluster.ports(request.spec), request.spec));
    expect(await this.cluster.plan(request)).toEqual([]);
    return outcome.restarts.length;
  }

  async remove(): Promise<void> {
    await this.cluster.remove();
    this.authority.remove();
  }
}

/** Tests that run at the same time, each on a host of its own, because they mostly wait. */
export function describeSideBySide(
  name: string,
  /** By name; the addresses must not be those of other test files. */
  cases: Record<string, { address: string; run: (own: OwnHost) => Promise<void> }>,
): void {
  describeWithHosts(name, () => {
    const results = new Map<string, Promise<void>>();

    beforeAll(() => {
      for (const [title, { address, run }] of Object.entries(cases)) {
        const result = onOwnHost(address, run);
        // Its test reports the error.
        result.catch(() => undefined);
        results.set(title, result);
      }
    });
    afterAll(() => Promise.allSettled(results.values()));

    test.each(Object.keys(cases))("%s", (title) => results.get(title));
  });
}

async function onOwnHost(address: string, run: (own: OwnHost) => Promise<void>): Promise<void> {
  const own = new OwnHost(address);
  try {
    await own.cluster.start();
    await run(own);
  } finally {
    await own.remove();
  }
}
