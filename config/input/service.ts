import * as z from "zod";
import { type Check, flag, list, section, text, wholeNumber } from "../fields";
import { isCidr } from "../formats";
import { NOT_EMPTY } from "./certificate";
import { DEFAULT_SERVICE_TYPE } from "./constants";
import { annotations, labels } from "./metadata";

const PORT: Check<number> = {
  test: (v) => v >= 1 && v <= 65535,
  rule: "must be a port number",
  fix: "Write a port in the Kubernetes cluster's NodePort range, by default 30000 to 32767",
};

const CIDR: Check<string> = {
  test: isCidr,
  rule: "must be a range of IP addresses in CIDR notation",
  fix: "Write it with a prefix length, such as `203.0.113.0/24` or `203.0.113.7/32`",
};

const FAMILIES: Check<string[]> = {
  test: (v) => new Set(v).size === v.length,
  rule: "must not repeat an IP family",
  fix: "Write `[IPv4]`, `[IPv6]`, or both in either order",
};

/** Service settings, named as in the Kubernetes API. */
export const service = section({
  type: z
    .enum(["ClusterIP", "NodePort", "LoadBalancer"])
    .prefault(DEFAULT_SERVICE_TYPE)
    .describe(
      "Type of the client Service. `ClusterIP` serves only clients in the Kubernetes cluster, while `NodePort` and `LoadBalancer` also serve external clients. With TLS, the names and addresses that external clients use must be in `tls.certificates[server].dnsNames` and `ipAddresses`.",
    ),
  allowInsecure: flag()
    .optional()
    .describe(
      "Allows a `NodePort` or `LoadBalancer` to serve plaintext, or clients with neither a certificate nor a password. Without it, these types require `tls` without `tls.client.alsoPlaintext`, and either client certificates or `auth.enabled`. Default: false.",
    ),
  perMember: flag()
    .optional()
    .describe(
      "Whether each member also gets its own Service (`<name>-0` and so on), for external clients that connect to every member. These Services have the same settings, except `nodePort`. Default: false.",
    ),
  stableEndpoints: flag()
    .optional()
    .describe(
      "Whether the `endpoints` output lists only the Service, which always routes to a ready member. Otherwise it also lists the pods, and a request may stall on a restarting pod. Default: true.",
    ),
  stablePeers: flag()
    .optional()
    .describe(
      "Whether members dial each other through per-member ClusterIP Services (`<name>-0-peer` and so on), so that restarts need not wait for DNS caches. Changing it reissues the peer certificate, which restarts the members only if `tls.restartPolicy` is `Always`. With TLS, the network must preserve the source IP of connections to Services. Default: false.",
    ),
  annotations: annotations().optional().describe("Additional annotations, such as load balancer settings."),
  labels: labels().optional().describe("Additional labels."),
  nodePort: wholeNumber(PORT)
    .optional()
    .describe(
      "Port on every node, with `NodePort` or `LoadBalancer`. Default: Kubernetes picks a free port, or keeps the current one.",
    ),
  loadBalancerClass: text(NOT_EMPTY)
    .optional()
    .describe(
      "Load balancer implementation, if the type is `LoadBalancer`. Default: the Kubernetes cluster's default. It cannot be changed while the type is `LoadBalancer`.",
    ),
  loadBalancerSourceRanges: list(text(CIDR))
    .optional()
    .describe("The addresses that may connect, in CIDR notation, if the type is `LoadBalancer`. Default: all."),
  externalTrafficPolicy: z
    .enum(["Cluster", "Local"])
    .optional()
    .describe(
      "How a `NodePort` or `LoadBalancer` routes external traffic. `Local` routes only to members on the receiving node, and preserves the client IP. Default: `Cluster`.",
    ),
  ipFamilyPolicy: z
    .enum(["SingleStack", "PreferDualStack", "RequireDualStack"])
    .optional()
    .describe(
      "Whether Services have addresses of both IP families. Also applies to the headless Service, which gives members their DNS names. Members listen on both families. Default: `SingleStack`, or `RequireDualStack` with two `ipFamilies`.",
    ),
  ipFamilies: list(z.enum(["IPv4", "IPv6"]), FAMILIES)
    .optional()
    .describe(
      "IP families of the Services, including the headless Service. The first cannot be changed once the Services exist, even by removing this key. Default: the Kubernetes cluster's default.",
    ),
});
