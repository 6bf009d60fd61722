import { request as plainRequest } from "node:http";
import { request as secureRequest } from "node:https";
import { memberHost, parseSpec } from "../../../../config";
import { EtcdAdapter } from "../../../../engine/adapters";
import { BRIDGE, PLAIN, TLS } from "../../../../manifests";
import { DirectTransport } from "../direct-transport";
import { describeWithEtcd, eventually } from "./etcd-process";
import { RenderedMembers } from "./rendered-members";
import { TestAuthority } from "./tls-material";

jest.setTimeout(60_000);

const ADDRESS = "127.0.0.183";
const TARGETS = [{ protocol: "grpc" }, { protocol: "http", port: 2383 }];

for (const [binary, version] of [
  ["etcd-3.5", "3.5.37"],
  ["etcd-3.6", "3.6.18"],
  ["etcd", "3.7.5"],
])
  describeWithEtcd(`etcd ${version} with a port for HTTP`, () => describeMember(binary, version), binary);

function describeMember(binary, version) {
  const settings = { httpPort: 2383, defragmentAtStart: "500Mi" };
  const { spec } = parseSpec({
    name: "db",
    namespace: "orders",
    replicas: 1,
    version,
    settings,
    tls: { issuerRef: { name: "ca" } },
  });
  const members = new RenderedMembers(spec, [ADDRESS], binary);
  const stranger = new TestAuthority("stranger");
  afterEach(() => members.stop());
  afterAll(() => Promise.all([members.remove(), stranger.remove()]));

  const pod = { namespace: "orders", pod: "db-0", host: memberHost(spec, 0) };
  const secure = ({ certificate, key }) => ({
    ...pod,
    scheme: "https",
    credentials: { caBundle: members.authority.ca, certificate, key },
  });
  const ways = {
    plaintext: { ...pod, scheme: "http" },
    own: secure(members.scraper),
    anonymous: secure({}),
    foreign: secure(stranger.issue("client", [])),
  };

  const gateway = ({ scheme, credentials: { caBundle: ca, certificate: cert, key } = {} }) =>
    new Promise((resolve, reject) => {
      const options = {
        host: ADDRESS,
        port: 2383,
        method: "POST",
        path: "/v3/kv/range",
        servername: pod.host,
        agent: false,
        ca,
        cert,
        key,
      };
      (scheme === "http" ? plainRequest : secureRequest)(options, (answer) => resolve(answer.resume().statusCode))
        .on("error", reject)
        .end('{"key": "YQ=="}');
    });

  test.each([
    ["plain", PLAIN, ["plaintext"]],
    ["bridge", BRIDGE, ["plaintext", "own"]],
    ["tls", TLS, ["own"]],
  ])("on the stage %s, both ports admit the same clients", async (_, stage, admitted) => {
    const etcd = new EtcdAdapter(new DirectTransport((_, port) => ({ host: ADDRESS, port })));
    members.start(stage);
    for (const way of admitted) {
      await eventually(() => etcd.status(ways[way], 2000));
      await eventually(async () => expect(await gateway(ways[way])).toBe(200));
    }
    for (const [way, address] of Object.entries(ways)) {
      const verdict = admitted.includes(way) ? "accepted" : "refused";
      expect([way, ...(await Promise.all(TARGETS.map((target) => etcd.probe(address, 5000, target))))]).toEqual([
        way,
        verdict,
        verdict,
      ]);
    }
    expect(await etcd.probe(ways[admitted[0]], 5000)).toBe(stage === BRIDGE ? "accepted" : "refused");
    if (stage !== PLAIN)
      expect(await etcd.servedCertificate(pod, 2379, ways.own.credentials, 5000)).toContain("CERTIFICATE");
    const page = async (path) => (await fetch(`http://${ADDRESS}:2381${path}`)).text();
    await page("/readyz");
    expect(await page("/metrics")).toContain('etcd_server_healthcheck{name="data_corruption",type="readyz"} 1');
  });
}
