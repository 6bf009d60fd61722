import { type EtcdSpec, parseSpec } from "../../../config";
import {
  memberSelector,
  renderMemberServices,
  renderMonitoring,
  renderNetworkPolicy,
  renderServices,
} from "../../../manifests";

const renderOptional = (spec: EtcdSpec) => [...renderNetworkPolicy(spec), ...renderMonitoring(spec)];

const plain = parseSpec({}).spec;

// biome-ignore lint/suspicious/noExplicitAny: the tests read rendered JSON of many shapes
type Json = any;

describe("Services for clients outside", () => {
  const service = {
    type: "LoadBalancer",
    allowInsecure: true,
    perMember: true,
    annotations: { "example.org/balancer": "internal", "pulumi.com/skipAwait": "false" },
    labels: { team: "storage" },
    nodePort: 30079,
    loadBalancerClass: "example.org/internal",
    loadBalancerSourceRanges: ["203.0.113.0/24"],
    externalTrafficPolicy: "Local",
    ipFamilyPolicy: "PreferDualStack",
    ipFamilies: ["IPv6", "IPv4"],
  };
  const exposed = parseSpec({ service }).spec;

  test("have the settings of the config; the headless Service has only the IP families", () => {
    expect([...renderServices(exposed), renderMemberServices(exposed)[1]]).toMatchSnapshot();
  });

  test("exist for every member, and only if the config asks for them", () => {
    expect(renderMemberServices(exposed).map(({ metadata }) => metadata.name)).toEqual(["etcd-0", "etcd-1", "etcd-2"]);
    expect(renderMemberServices(parseSpec({ service: { type: "NodePort", allowInsecure: true } }).spec)).toEqual([]);
    expect(renderMemberServices(plain)).toEqual([]);
  });
});

describe("objects that the config asks for", () => {
  const office = { ipBlock: { cidr: "203.0.113.0/24" } };
  const prometheus = { namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": "monitoring" } } };

  test("are absent by default", () => {
    expect(renderOptional(plain)).toEqual([]);
    expect(renderOptional(parseSpec({ monitoring: {} }).spec)).toEqual([]);
  });

  test("a NetworkPolicy and a PodMonitor", () => {
    const networkPolicy = { clients: [{ podSelector: {} }, office], metrics: [prometheus] };
    const monitoring = { podMonitor: { labels: { release: "prometheus" }, interval: "30s" } };
    expect(renderOptional(parseSpec({ networkPolicy, monitoring }).spec)).toMatchSnapshot();
  });

  test("an empty list allows nobody, and the default is the cluster's namespace", () => {
    const rules = (networkPolicy: object) => {
      const [policy] = renderOptional(parseSpec({ networkPolicy }).spec);
      return (policy!.spec as Json).ingress.map(({ from, ports }: Json) => [ports[0].port, from]);
    };
    const members = [{ podSelector: { matchLabels: memberSelector(plain) } }];
    const all = [{ podSelector: {} }];
    expect(rules({ clients: [], metrics: [] })).toEqual([[2380, members]]);
    expect(rules({})).toEqual([
      [2380, members],
      [2379, all],
      [2381, all],
    ]);
  });
});
