import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { findEtcd } from "../../integration/adapters/etcd/etcd-process";
import { HostsCluster } from "./cluster";
import { answering } from "./identities";
import { describeWithHosts, testHosts } from "./test-host";

jest.setTimeout(240_000);

const ADDRESS = "127.0.0.51";
const FOLDER = "/usr/local/lib/pulumi-etcd";

describeWithHosts("an etcd that was copied to a host; a small supervisor instead of systemd", () => {
  // Jest also calls the body of a skipped `describe`.
  const file = findEtcd() ?? __filename;
  const sha256 = createHash("sha256").update(readFileSync(file)).digest("hex");
  const cluster = new HostsCluster(testHosts(ADDRESS), { binary: { file, sha256 } });
  const host = cluster.hosts[0]!;

  beforeAll(async () => {
    await cluster.start();
    await cluster.up(cluster.request({}));
  });
  afterEach(() => cluster.close());
  afterAll(() => cluster.remove());

  test("is copied again if somebody has deleted it, without a restart", async () => {
    host.inside(`rm ${FOLDER}/etcd-*`);
    const { preview, outcome } = await cluster.up(cluster.request({}));
    expect(preview.plan).toEqual([`restore the files in ${FOLDER} on etcd-0`]);
    expect(outcome).toMatchObject({ steps: preview.plan, restarts: [] });
    expect(await cluster.plan(cluster.request({}))).toEqual([]);
  });

  test("replaces another one that somebody has put in its place, and the member restarts", async () => {
    const replace = "rm $file; cp /usr/local/bin/etcd $file; echo >>$file";
    host.inside(`for file in ${FOLDER}/etcd-*; do ${replace}; done; systemctl restart etcd.service`);
    await answering(ADDRESS);
    const { preview, outcome } = await cluster.up(cluster.request({}));
    expect(preview.plan[0]).toBe(`restore the files in ${FOLDER} on etcd-0`);
    expect(outcome.steps).toEqual(preview.plan);
    expect(outcome.restarts).toHaveLength(1);
    expect(await cluster.plan(cluster.request({}))).toEqual([]);
  });
});
