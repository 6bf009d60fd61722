import { type Check, check, list, section } from "../fields";
import { kubernetesObject } from "./pod";

/** The API server rejects any other peer, including an empty one. */
const PEER: Check<Record<string, unknown>> = {
  test: (v) => {
    const fields = Object.keys(v);
    const selects = fields.length > 0 && fields.every((each) => /^(pod|namespace)Selector$/.test(each));
    return selects || (fields.length === 1 && fields[0] === "ipBlock");
  },
  rule: "must have a podSelector, a namespaceSelector or both, or only an ipBlock",
  fix: 'Write a peer such as `{ podSelector: {} }` or `{ ipBlock: { cidr: "203.0.113.0/24" } }`',
};

const peerList = () => list(check(kubernetesObject("networking.v1.NetworkPolicyPeer"), PEER));
const peers = () => peerList().prefault([{ podSelector: {} }]);

const egress = section({
  dns: peerList()
    .optional()
    .describe(
      "The DNS servers, as in a NetworkPolicy's `to`. Default: any destination on ports 53 and 5353, which includes node-local caches.",
    ),
  storage: peerList()
    .optional()
    .describe(
      "Destinations that Jobs may reach for `backup.s3` or `backup.remote`, on any port. Include the service that issues their credentials. Default: any destination.",
    ),
});

/** Who may connect to the members. */
export const networkPolicy = section({
  clients: peers().describe(
    "Who may connect to port 2379, as in a NetworkPolicy's `from`. An empty list allows nobody, and `{ podSelector: {} }` allows every pod in the cluster's namespace.",
  ),
  metrics: peers().describe(
    "Who may connect to port 2381, which serves metrics over plain HTTP. With `monitoring.tls`, the list applies to port 2382 instead. An empty list allows nobody, and `{ podSelector: {} }` allows every pod in the cluster's namespace.",
  ),
  egress: egress
    .optional()
    .describe(
      "Allows the egress that members and Jobs need, for a default-deny namespace. In any other namespace, it blocks all other egress from these pods. `egress: {}` uses the defaults. By default, the NetworkPolicy does not cover egress.",
    ),
});
