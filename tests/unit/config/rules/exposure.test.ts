import { classify, parseSpec } from "../../../../config";
import { expectProblem, problemsOf } from "../problems-of";

const warningsOf = (raw: Record<string, unknown>) =>
  parseSpec(raw).warnings.map(({ path, rule }) => `${path}: ${rule}`);

describe("settings of the Services", () => {
  test.each<[string, object, string, RegExp]>([
    ["unknown type", { type: "nodeport" }, "type", /Did you mean `NodePort`/],
    ["port of a ClusterIP", { nodePort: 30079 }, "nodePort", /NodePort or LoadBalancer/],
    ["port out of range", { type: "NodePort", nodePort: 70000 }, "nodePort", /port number/],
    ["traffic policy of a ClusterIP", { externalTrafficPolicy: "Local" }, "externalTrafficPolicy", /NodePort or/],
    ["class of a NodePort", { type: "NodePort", loadBalancerClass: "a/b" }, "loadBalancerClass", /type LoadBalancer/],
    [
      "sources of a NodePort",
      { type: "NodePort", loadBalancerSourceRanges: ["10.0.0.0/8"] },
      "loadBalancerSourceRanges",
      /type LoadBalancer/,
    ],
    [
      "address without a prefix length",
      { type: "LoadBalancer", loadBalancerSourceRanges: ["10.0.0.1"] },
      "loadBalancerSourceRanges[0]",
      /CIDR/,
    ],
    ["one family twice", { ipFamilies: ["IPv6", "IPv6"] }, "ipFamilies", /must not repeat/],
    [
      "two families on one stack",
      { ipFamilyPolicy: "SingleStack", ipFamilies: ["IPv4", "IPv6"] },
      "ipFamilyPolicy",
      /PreferDualStack/,
    ],
    ["label that selects members", { labels: { "app.kubernetes.io/name": "x" } }, "labels", /another name/],
  ])("%s is refused", (_, service, key, text) => {
    const found = problemsOf({ service: { ...service, allowInsecure: true } });
    expect(found).toHaveLength(1);
    expect(found[0]?.path).toMatch(`etcd:service.${key}`);
    expectProblem(found, found[0]!.path, text);
  });

  test("defaults that are written out are the same as no settings", () => {
    const service = { type: "ClusterIP", perMember: "false", annotations: {}, ipFamilies: [] };
    expect(parseSpec({ service }).spec).toEqual(parseSpec({}).spec);
  });
});

test.each<[string, object, string, RegExp]>([
  ["peer without a field", { networkPolicy: { clients: [{}] } }, "networkPolicy.clients[0]", /podSelector/],
  [
    "peer with pods and addresses",
    { networkPolicy: { metrics: [{ podSelector: {}, ipBlock: { cidr: "10.0.0.0/8" } }] } },
    "networkPolicy.metrics[0]",
    /or only an ipBlock/,
  ],
  [
    "interval without a unit",
    { monitoring: { podMonitor: { interval: 30 } } },
    "monitoring.podMonitor.interval",
    /30s/,
  ],
])("%s is refused", (_, raw, path, text) => {
  expectProblem(problemsOf(raw as Record<string, unknown>), `etcd:${path}`, text);
});

test("a NetworkPolicy that does not list Prometheus causes a warning if there is a PodMonitor", () => {
  const monitoring = { podMonitor: {} };
  const missing = [expect.stringMatching(/^etcd:networkPolicy.metrics: .*cannot read the metrics/)];
  expect(warningsOf({ monitoring, networkPolicy: {} })).toEqual(missing);
  expect(warningsOf({ monitoring, networkPolicy: { metrics: [{ namespaceSelector: {} }] } })).toEqual([]);
  expect(warningsOf({ monitoring })).toEqual([]);
});

describe("clients outside of the Kubernetes cluster", () => {
  const service = { type: "NodePort" };
  const server = (names: object) => ({ issuerRef: { name: "ca" }, certificates: [{ alias: "server", ...names }] });

  const tls = (client: object) => ({ ...server({ dnsNames: ["etcd.example.org"] }), client });
  const auth = { secretName: "root", enabled: true };

  describe.each([
    ["no TLS", {}, /in plaintext.*Add etcd:tls/],
    ["a password without TLS", { auth }, /in plaintext.*Add etcd:tls/],
    [
      "alsoPlaintext",
      { tls: tls({ alsoPlaintext: true }), auth },
      /in plaintext.*Remove etcd:tls.client.alsoPlaintext/,
    ],
    ["no client certificates", { tls: tls({ auth: "none" }) }, /without a certificate or a password/],
    ["authentication that may be off", { tls: tls({ auth: "none" }), auth: { secretName: "root" } }, /auth.enabled/],
  ])("with %s", (_, raw, text) => {
    test.each([service, { type: "LoadBalancer", perMember: true }])("need allowInsecure behind %j", (exposed) => {
      expectProblem(problemsOf({ ...raw, service: exposed }), "etcd:service.type", text);
      const { spec } = parseSpec({ ...raw, service: { ...exposed, allowInsecure: true } });
      expect(spec.service).toEqual({ ...exposed, allowInsecure: true, stableEndpoints: true });
    });

    test("get in only after the update that secures the members", () => {
      const secure = { ...raw, tls: tls({}) };
      const [open, closed, exposed] = [raw, secure, { ...secure, service }].map((each) => parseSpec(each).spec);
      expect(() => classify(open, exposed)).toThrow(/service.type = "NodePort": .* before this update has secured/);
      expect(classify(open, closed).kind).not.toBe("none");
      expect(classify(closed, exposed).kind).toBe("none");
      const allowed = parseSpec({ ...raw, service: { ...service, allowInsecure: true } }).spec;
      expect(classify(open, allowed).kind).toBe("none");
      expect(classify(allowed, exposed).kind).not.toBe("none");
    });
  });

  test("may use passwords instead of certificates", () => {
    expect(parseSpec({ service, tls: tls({ auth: "none" }), auth }).spec.service.type).toBe("NodePort");
  });

  test("need their name or address in the server certificate", () => {
    const missing = [expect.stringMatching(/^etcd:service.type: .*server certificate has no name for them/)];
    expect(warningsOf({ service, tls: { ca: {} } })).toEqual(missing);
    expect(warningsOf({ service, tls: server({ duration: "24h" }) })).toEqual(missing);
    expect(warningsOf({ service, tls: server({ dnsNames: ["etcd.example.org"] }) })).toEqual([]);
    expect(warningsOf({ service, tls: server({ ipAddresses: ["203.0.113.7"] }) })).toEqual([]);
  });

  test("cause no warning if the certificate comes from elsewhere, or if there are none", () => {
    expect(warningsOf({ service, tls: { secrets: { server: "s", peer: "p", client: "c" } } })).toEqual([]);
    expect(warningsOf({ service: { perMember: true } })).toEqual([]);
  });
});
