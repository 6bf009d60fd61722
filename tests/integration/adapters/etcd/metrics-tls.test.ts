import { get as getPlain, type IncomingMessage } from "node:http";
import { get as getSecure, type RequestOptions } from "node:https";
import { text } from "node:stream/consumers";
import { memberHost, parseSpec } from "../../../../config";
import { BRIDGE, PLAIN, type Stage, TLS } from "../../../../manifests";
import { describeWithEtcd, eventually } from "./etcd-process";
import { RenderedMembers } from "./rendered-members";

jest.setTimeout(60_000);

const ADDRESS = "127.0.0.31";

/** The status and the body of an answer. */
function fetched(get: typeof getPlain | typeof getSecure, options: RequestOptions): Promise<[number, string]> {
  return new Promise((resolve, reject) => {
    const answered = async (answer: IncomingMessage) => resolve([answer.statusCode!, await text(answer)]);
    get({ host: ADDRESS, timeout: 5000, agent: false, ...options }, answered).on("error", reject);
  });
}

describeWithEtcd("a member that serves its metrics over TLS", () => {
  const { spec } = parseSpec({
    ...{ name: "db", namespace: "orders", replicas: 1 },
    tls: { issuerRef: { name: "ca" }, certificates: [{ alias: "metrics-exporter" }] },
    monitoring: { tls: true, podMonitor: {} },
  });
  const members = new RenderedMembers(spec, [ADDRESS]);
  afterEach(() => members.stop());
  afterAll(() => members.remove());

  const probe = async () => expect(await fetched(getPlain, { port: 2381, path: "/readyz" })).toEqual([200, "ok\n"]);
  const scrape = (identity: object) =>
    fetched(getSecure, {
      ...{ port: 2382, path: "/metrics", servername: memberHost(spec, 0), ca: members.authority.ca },
      ...identity,
    });
  const scraper = { cert: members.scraper.certificate, key: members.scraper.key };

  test.each<[string, Stage]>([
    ["bridge", BRIDGE],
    ["tls", TLS],
  ])("answers the kubelet without TLS, and only scrapers with a certificate on the stage %s", async (_, stage) => {
    members.start(stage);
    await eventually(probe);
    expect(await scrape(scraper)).toEqual([200, expect.stringContaining("\netcd_server_has_leader 1\n")]);
    await expect(scrape({})).rejects.toThrow(/certificate required|ECONNRESET|socket hang up|EPIPE/);
  });

  test("starts on the stage plain, where it has no certificate", async () => {
    members.start(PLAIN);
    await eventually(probe);
    await expect(scrape(scraper)).rejects.toThrow("ECONNREFUSED");
  });
});
