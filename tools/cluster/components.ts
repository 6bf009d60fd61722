import { join } from "node:path";
import { debianEnvironment, firewallFolder } from "../debian.ts";
import { kubernetesCommands } from "../go-tool-list.ts";
import { binary } from "../go-tools.ts";
import { kubernetesBinary, usesPackagedKubernetes } from "../kubernetes.ts";
import { vaultFolder } from "../vault.ts";
import { asSeenInside, inside } from "./inside.ts";
import { fixed, type Node, type Settings } from "./settings.ts";

/** A process of the cluster. */
export interface Component {
  name: string;
  command: string;
  args: string[];
  /** Further environment variables. */
  env?: NodeJS.ProcessEnv;
}

export function etcd(): Component {
  const urls = { client: "http://127.0.0.1:2379", peer: "http://127.0.0.1:2380" };
  return go("etcd", {
    "data-dir": inside.data("etcd"),
    "listen-client-urls": urls.client,
    "advertise-client-urls": urls.client,
    "listen-peer-urls": urls.peer,
    "initial-advertise-peer-urls": urls.peer,
    "initial-cluster": `default=${urls.peer}`,
    // The data need not survive a crash, and syncing to a slow disk would delay everything.
    "unsafe-no-fsync": "true",
  });
}

export function kubeApiserver(settings: Settings): Component {
  return go("kube-apiserver", {
    "advertise-address": settings.nodeAddress,
    "secure-port": "6443",
    "etcd-servers": "http://127.0.0.1:2379",
    "service-cluster-ip-range": fixed.serviceSubnet,
    "authorization-mode": "Node,RBAC",
    // The second demands further rights of those who set owners, as on OpenShift.
    "enable-admission-plugins": "NodeRestriction,OwnerReferencesPermissionEnforcement",
    "client-ca-file": inside.pki("ca.crt"),
    "tls-cert-file": inside.pki("apiserver.crt"),
    "tls-private-key-file": inside.pki("apiserver.key"),
    "kubelet-certificate-authority": inside.pki("ca.crt"),
    "kubelet-client-certificate": inside.pki("kubelet-client.crt"),
    "kubelet-client-key": inside.pki("kubelet-client.key"),
    "kubelet-preferred-address-types": "InternalIP",
    "service-account-issuer": `https://kubernetes.default.svc.${fixed.clusterDomain}`,
    "service-account-key-file": inside.pki("service-accounts.pub"),
    "service-account-signing-key-file": inside.pki("service-accounts.key"),
    "allow-privileged": "true",
    // Later releases have these policies by default.
    ...(usesPackagedKubernetes() &&
      !process.env.PULUMI_ETCD_KUBERNETES && {
        "feature-gates": "MutatingAdmissionPolicy=true",
        "runtime-config": "admissionregistration.k8s.io/v1beta1=true",
      }),
  });
}

export function controlPlane(): Component[] {
  return [
    go("kube-controller-manager", {
      kubeconfig: inside.pki("kube-controller-manager.kubeconfig"),
      "root-ca-file": inside.pki("ca.crt"),
      "service-account-private-key-file": inside.pki("service-accounts.key"),
      "use-service-account-credentials": "true",
      "leader-elect": "false",
    }),
    go("kube-scheduler", { kubeconfig: inside.pki("kube-scheduler.kubeconfig"), "leader-elect": "false" }),
  ];
}

export function containerd(debian: string): Component {
  return {
    name: "containerd",
    command: `${asSeenInside(debian)}/usr/bin/containerd`,
    args: ["--config", inside.config("containerd.toml")],
  };
}

export function node({ name, zone, address }: Node): Component[] {
  return [
    go("kubelet", {
      config: inside.config("kubelet.json"),
      kubeconfig: inside.pki("kubelet.kubeconfig"),
      "hostname-override": name,
      "node-ip": address,
      "node-labels": `topology.kubernetes.io/zone=${zone}`,
      "root-dir": inside.data("kubelet"),
      "cert-dir": inside.data("kubelet-certificates"),
    }),
    go("kube-proxy", { config: inside.config("kube-proxy.json") }),
  ];
}

export function dns(): Component {
  return go("coredns", { conf: inside.config("Corefile") });
}

/** Storage and certificates, which Kubernetes itself does not include. */
export function services(): Component[] {
  return [
    go("local-volume-provisioner", {
      kubeconfig: inside.pki("local-volume-provisioner.kubeconfig"),
      root: inside.data("volumes"),
    }),
    go("cert-manager-controller", { kubeconfig: inside.pki("cert-manager-controller.kubeconfig") }),
    go("cert-manager-webhook", {
      kubeconfig: inside.pki("cert-manager.kubeconfig"),
      "secure-port": String(fixed.webhookPort),
      // The node's certificate is valid for 127.0.0.1.
      "tls-cert-file": inside.pki("kubelet-server.crt"),
      "tls-private-key-file": inside.pki("kubelet-server.key"),
      "metrics-listen-address": "0",
    }),
  ];
}

/** Enforces NetworkPolicies, which the network plugin ignores. */
export function networkPolicies(): Component {
  const firewall = asSeenInside(firewallFolder());
  const env = debianEnvironment(firewall);
  const router = go("kube-router", {
    kubeconfig: inside.pki("admin.kubeconfig"),
    "hostname-override": fixed.nodeName,
    "service-cluster-ip-range": fixed.serviceSubnet,
    "run-firewall": "true",
    "run-router": "false",
    "run-service-proxy": "false",
    "enable-ipv6": "false",
    "metrics-port": "0",
    "health-port": "0",
  });
  return { ...router, env: { ...env, XTABLES_LIBDIR: `${env.LD_LIBRARY_PATH.split(":")[0]}/xtables` } };
}

/** Runs the pods of PetSets. */
export function petSets(): Component {
  return go("petset-controller", { kubeconfig: inside.pki("admin.kubeconfig") });
}

/** Vault with its data in memory, and cert-manager's controllers for it. */
export function vault({ nodeAddress, vaultToken }: Settings): Component[] {
  return [
    {
      name: "vault",
      command: `${asSeenInside(vaultFolder())}/bin/vault`,
      args: ["server", "-dev", "-dev-no-store-token", `-dev-listen-address=${nodeAddress}:${fixed.vaultPort}`],
      env: { VAULT_DEV_ROOT_TOKEN_ID: vaultToken },
    },
    go("cert-manager-vault", { kubeconfig: inside.pki("cert-manager.kubeconfig") }),
  ];
}

/** PULUMI_ETCD_KUBERNETES: `source`, or a folder with the programs of another release of Kubernetes. */
function go(name: string, flags: Record<string, string>): Component {
  const args = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
  if (!kubernetesCommands.includes(name)) return { name, command: asSeenInside(binary(name)), args };
  const other = process.env.PULUMI_ETCD_KUBERNETES;
  return {
    name,
    command: other && other !== "source" ? join(other, name) : asSeenInside(kubernetesBinary(name)),
    args,
  };
}
