import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { debianFolder } from "../debian.ts";
import { paths } from "./clone.ts";
import { asSeenInside, inside } from "./inside.ts";
import { fixed, type Node, type Settings } from "./settings.ts";

/** Writes the components' configuration files. Kubernetes reads YAML, of which JSON is a subset. */
export function writeConfiguration(settings: Settings, node: Node, folder = join(paths.cluster, "config")): void {
  mkdirSync(join(folder, "cni"), { recursive: true });
  const write = (name: string, content: string | object) => {
    const text = typeof content === "string" ? content : `${JSON.stringify(content, undefined, 2)}\n`;
    writeFileSync(join(folder, name), text);
  };
  write("containerd.toml", containerd());
  write("cni/10-pods.conflist", cni(node));
  write("kubelet.json", kubelet(settings));
  write("kube-proxy.json", kubeProxy(node));
  write("Corefile", corefile(settings));
  write("resolv.conf", resolvConf(settings));
  // Nameservers for pods with dnsPolicy Default.
  write("kubelet-resolv.conf", `nameserver ${settings.nodeAddress}\n`);
}

/** Resolver settings for programs in the cluster's network. */
function resolvConf(settings: Settings): string {
  const domain = fixed.clusterDomain;
  return `nameserver ${settings.nodeAddress}\nsearch svc.${domain} ${domain}\noptions ndots:5\n`;
}

function containerd(): string {
  const binaries = asSeenInside(join(debianFolder(), "usr"));
  return `version = 2
root = "${inside.data("containerd")}"
state = "/run/containerd/state"

[grpc]
  address = "${inside.containerdSocket}"

[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "localhost/pause:1"
  netns_mounts_under_state_dir = true
  # Inside of a container, processes may not lower their OOM score.
  restrict_oom_score_adj = true

  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "${binaries}/lib/cni"
    conf_dir = "${inside.config("cni")}"

  [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
    runtime_type = "io.containerd.runc.v2"

    [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
      BinaryName = "${binaries}/sbin/runc"
      SystemdCgroup = false
`;
}

/** Pods are connected point to point, not by a bridge: Services then work without the kernel module br_netfilter. */
function cni(node: Node): object {
  const ipam = {
    type: "host-local",
    subnet: node.podSubnet,
    dataDir: inside.data("cni"),
    routes: [{ dst: "0.0.0.0/0" }],
  };
  return { cniVersion: "0.4.0", name: "pods", plugins: [{ type: "ptp", ipMasq: false, ipam }] };
}

function kubelet(settings: Settings): object {
  return {
    apiVersion: "kubelet.config.k8s.io/v1beta1",
    kind: "KubeletConfiguration",
    authentication: {
      anonymous: { enabled: false },
      webhook: { enabled: true },
      x509: { clientCAFile: inside.pki("ca.crt") },
    },
    authorization: { mode: "Webhook" },
    tlsCertFile: inside.pki("kubelet-server.crt"),
    tlsPrivateKeyFile: inside.pki("kubelet-server.key"),
    clusterDNS: [settings.nodeAddress],
    clusterDomain: fixed.clusterDomain,
    resolvConf: inside.config("kubelet-resolv.conf"),
    containerRuntimeEndpoint: `unix://${inside.containerdSocket}`,
    cgroupDriver: "cgroupfs",
    cgroupRoot: `/${fixed.cgroup}`,
    // The cluster must not change the machine's cgroups.
    cgroupsPerQOS: false,
    enforceNodeAllocatable: [],
    failCgroupV1: false,
    failSwapOn: false,
    // Images cannot be pulled again, and the kubelet must not evict pods because the machine's disk is full.
    imageGCHighThresholdPercent: 100,
    evictionHard: {
      "memory.available": "0%",
      "nodefs.available": "0%",
      "nodefs.inodesFree": "0%",
      "imagefs.available": "0%",
    },
  };
}

export function kubeProxy(node: Node, minSyncSeconds = 1): object {
  return {
    apiVersion: "kubeproxy.config.k8s.io/v1alpha1",
    kind: "KubeProxyConfiguration",
    mode: "nftables",
    nftables: { minSyncPeriod: `${minSyncSeconds}s` },
    clusterCIDR: fixed.podRange,
    clientConnection: { kubeconfig: inside.pki("kube-proxy.kubeconfig") },
    hostnameOverride: node.name,
    // 0: do not change these limits, which apply to the whole machine.
    conntrack: { maxPerCore: 0, min: 0, tcpEstablishedTimeout: "0s", tcpCloseWaitTimeout: "0s" },
  };
}

/**
 * Answers, also "no such name", are kept for `cacheSeconds`: 5 is CoreDNS's default, 30 that of Kubernetes' add-on, and
 * 0 gives kubeadm's Corefile. Names outside of the cluster are not forwarded: they do not exist.
 */
export function corefile(settings: Settings, cacheSeconds = 5): string {
  return `${dnsServer(settings, `${fixed.clusterDomain}:53 in-addr.arpa:53 ip6.arpa:53`, cacheSeconds)}
.:53 {
    bind ${settings.nodeAddress}
    template ANY ANY . {
        rcode NXDOMAIN
    }
}
`;
}

/** The block of a Corefile that answers for some zones of the cluster. */
export function dnsServer(settings: Settings, zones: string, cacheSeconds: number): string {
  const exceptions = ` {
        disable success ${fixed.clusterDomain}
        disable denial ${fixed.clusterDomain}
    }`;
  return `${zones} {
    bind ${settings.nodeAddress}
    errors
    kubernetes ${fixed.clusterDomain} in-addr.arpa ip6.arpa {
        kubeconfig ${inside.pki("coredns.kubeconfig")}
        pods insecure
        ttl ${cacheSeconds || 30}
    }
    cache 30${cacheSeconds === 0 ? exceptions : ""}
    loadbalance
}
`;
}
