import * as z from "zod";
import { type Check, flag, list, section, text, wholeNumber } from "../fields";
import { isCidr } from "../formats";
import { NOT_EMPTY } from "./certificate";
import { DEFAULT_SERVICE_TYPE } from "./constants";
import { annotations, labels } from "./metadata";

const PORT: Check<number> = {
  test: (v) => v >= 1 && v <= 65535,
  rule: "must be a port number",
  fix: "Write a port of the Kubernetes cluster's range for NodePorts, by default 30000 to 32767",
};

const CIDR: Check<string> = {
  test: isCidr,
  rule: "must be a range of IP addresses in CIDR notation",
  fix: "Write it with a prefix length, such as `203.0.113.0/24` or `203.0.113.7/32`",
};

const FAMILIES: Check<string[]> = {
  test: (v) => new Set(v).size === v.length,
  rule: "must have each IP family once",
  fix: "Write `[IPv4]`, `[IPv6]`, or both in the order of your choice",
};

/** Settings of the Services, by the names that they have in the Kubernetes API. */
export const service = section({
  type: z
    .enum(["ClusterIP", "NodePort", "LoadBalancer"])
    .prefault(DEFAULT_SERVICE_TYPE)
    .describe(
      "Type of the client Service. `ClusterIP` serves only clients in the Kubernetes cluster, while `NodePort` and `LoadBalancer` also serve those outside. With TLS, the names and addresses that they connect to must be in `tls.certificates[server].dnsNames` and `ipAddresses`.",
    ),
  perMember: flag()
    .optional()
    .describe(
      "Whether each member also gets a Service of its own, `<name>-0` and so on, for clients outside that connect to every member. These Services have the same settings, except `nodePort`. Default: false.",
    ),
  stableEndpoints: flag()
    .optional()
    .describe(
      "Whether the output `endpoints` has only the Service, which always leads to a ready member. Otherwise it also names the pods, and a request may then stall on a pod that restarts. Default: false, or true with `defaults: 2`.",
    ),
  stablePeers: flag()
    .optional()
    .describe(
      "Whether members dial each other through a ClusterIP Service for each, `<name>-0-peer` and so on, so that restarts need not wait for DNS caches. Changing it reissues the peer certificate, which restarts the members only if `tls.restartPolicy` is `Always`. With TLS, the network must keep the source address of connections to Services. Default: false.",
    ),
  annotations: annotations().optional().describe("Additional annotations, such as those that set up a load balancer."),
  labels: labels().optional().describe("Additional labels."),
  nodePort: wholeNumber(PORT)
    .optional()
    .describe(
      "Port on every node, with `NodePort` or `LoadBalancer`. Default: Kubernetes chooses a free one, or keeps the present one.",
    ),
  loadBalancerClass: text(NOT_EMPTY)
    .optional()
    .describe(
      "The implementation of the load balancer, if the type is `LoadBalancer`. Default: that of the Kubernetes cluster. It cannot be changed while the type is `LoadBalancer`.",
    ),
  loadBalancerSourceRanges: list(text(CIDR))
    .optional()
    .describe("The addresses that may connect, in CIDR notation, if the type is `LoadBalancer`. Default: all."),
  externalTrafficPolicy: z
    .enum(["Cluster", "Local"])
    .optional()
    .describe(
      "How a `NodePort` or `LoadBalancer` routes connections from outside. With `Local`, they reach only members on the node that they arrive at, and keep the client's address. Default: `Cluster`.",
    ),
  ipFamilyPolicy: z
    .enum(["SingleStack", "PreferDualStack", "RequireDualStack"])
    .optional()
    .describe(
      "Whether Services have addresses of both IP families. Also applies to the headless Service, which gives members their DNS names. Members listen on both families. Default: `SingleStack`. With two `ipFamilies`, it is `RequireDualStack`.",
    ),
  ipFamilies: list(z.enum(["IPv4", "IPv6"]), FAMILIES)
    .optional()
    .describe(
      "IP families of the Services, also of the headless one. The first cannot be changed once the Services exist, and stays if the key is removed. Default: that of the Kubernetes cluster.",
    ),
});
