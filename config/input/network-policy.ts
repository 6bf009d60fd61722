import { type Check, check, list, section } from "../fields";
import { kubernetesObject } from "./pod";

/** The API server refuses other peers; one without any field would be refused, too. */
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
      "The DNS servers, as in a NetworkPolicy's `to`. Default: every destination on the ports 53 and 5353, which includes caches on the nodes.",
    ),
  storage: peerList()
    .optional()
    .describe(
      "Where Jobs may connect to for `backup.s3` or `backup.remote`, on any port. Include the service that grants their credentials. Default: every destination.",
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
      "Allows the outgoing connections that members and Jobs need, for a namespace that denies all traffic. In a namespace without such a policy, it blocks every other outgoing connection of these pods. `egress: {}` uses every default. By default, the NetworkPolicy does not cover outgoing connections.",
    ),
});
