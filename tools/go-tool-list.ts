import { asReleased, forNewerLibraries, kubernetesPlugin } from "./plugin-edits.ts";
import { kubernetesPluginSource, pluginVersion, pulumiVersion } from "./pulumi-versions.ts";
import { type Edit, fewerInformers, withoutRegistry } from "./source-edits.ts";
import type { VersionLabel } from "./version-labels.ts";

/** Binaries that are built from one Go module. */
export interface GoTool {
  name: string;
  /** Folder of the module, relative to tools/modules. Default: the name. */
  module?: string;
  /** Names of the binaries by package. */
  packages: Record<string, string>;
  /** Further names of a binary, which decides by its name what to do. */
  names?: Record<string, string[]>;
  /** Variables that the linker sets. */
  variables?: Record<string, string>;
  /** The sources of those variables that are versions. */
  labels?: VersionLabel[];
  /** Files to copy from dependencies, either into the source before the build, or into the tool's folder. */
  copies?: { module: string; into: "source" | "tool"; files: Record<string, string> }[];
  /** Whether the packages below `stubs` replace the dependencies' packages with the same paths. */
  stubs?: boolean;
  /** Text to replace in files of dependencies. */
  edits?: Edit[];
  /** Estimate of the build without any caches, in seconds of one core. */
  seconds: number;
}

export const kubernetesCommands = [
  "kube-apiserver",
  "kube-controller-manager",
  "kube-proxy",
  "kube-scheduler",
  "kubelet",
  "kubectl",
];

const kubernetesPluginLabel: VersionLabel = {
  variable: "main.pluginVersion",
  module: kubernetesPlugin,
  commit: { hash: "f47bc2d6f199", release: kubernetesPluginSource },
};

const kubernetesPluginFiles: NonNullable<GoTool["copies"]>[number] = {
  module: kubernetesPlugin,
  into: "source",
  files: {
    "cmd/pulumi-resource-kubernetes/schema.json": "pulumi-resource-kubernetes/generated-schema.json",
    "cmd/pulumi-resource-kubernetes/terraform-mapping.json":
      "pulumi-resource-kubernetes/generated-terraform-mapping.json",
  },
};

const cliVersion = "github.com/pulumi/pulumi/sdk/v3/go/common/version.Version";

/** The programs of a release of etcd. `suffix` tells their binaries from those of other releases. */
function etcdPackages(suffix: string): Record<string, string> {
  return {
    "go.etcd.io/etcd/server/v3": `etcd${suffix}`,
    "go.etcd.io/etcd/etcdctl/v3": `etcdctl${suffix}`,
    "go.etcd.io/etcd/etcdutl/v3": `etcdutl${suffix}`,
  };
}

/** In build order: tools that the cluster needs come first. */
export const goTools: GoTool[] = [
  {
    // All programs with compatible dependencies share one module and one build, so that common packages are compiled
    // once.
    name: "cluster",
    module: "programs",
    packages: Object.fromEntries(
      ["cert-manager-controller", "coredns", "local-volume-provisioner", "cluster-pki", "pause"].map((name) => [
        `./${name}`,
        name,
      ]),
    ),
    copies: [{ module: "github.com/cert-manager/cert-manager", into: "tool", files: { "deploy/crds": "crds" } }],
    edits: [...fewerInformers(), ...withoutRegistry],
    seconds: 240,
  },
  {
    name: "kubernetes",
    module: "programs",
    packages: { "./kubernetes": "kubernetes" },
    names: { kubernetes: kubernetesCommands },
    variables: {
      "k8s.io/component-base/version.gitVersion": "v1.37.2",
      "k8s.io/component-base/version.gitMajor": "1",
      "k8s.io/component-base/version.gitMinor": "37",
    },
    labels: [{ variable: "k8s.io/component-base/version.gitVersion", module: "k8s.io/kubernetes" }],
    seconds: 500,
  },
  // It needs a module with another path, and shares most packages with the programs above.
  { name: "cert-manager-webhook", packages: { ".": "cert-manager-webhook" }, edits: fewerInformers(), seconds: 30 },
  { name: "etcd", packages: etcdPackages(""), seconds: 60 },
  {
    name: "pulumi-language-nodejs",
    packages: { "github.com/pulumi/pulumi/sdk/v3/nodejs/cmd/pulumi-language-nodejs": "pulumi-language-nodejs" },
    // The proxy of this old host drops `protect: false`, and rejects the calls that were added later. Current hosts
    // forward everything, so the program gets the engine's own address.
    edits: [
      {
        module: "github.com/pulumi/pulumi/sdk/v3",
        file: "nodejs/cmd/pulumi-language-nodejs/main.go",
        from: 'fmt.Sprintf("127.0.0.1:%d", handle.Port), pipes.directory()',
        to: "req.GetMonitorAddress(), pipes.directory()",
      },
    ],
    seconds: 30,
  },
  {
    name: "pulumi",
    module: "programs",
    packages: {
      "github.com/pulumi/pulumi/pkg/v3/cmd/pulumi": "pulumi",
      "./pulumi-resource-kubernetes": "pulumi-resource-kubernetes",
    },
    variables: {
      // The Automation API refuses a CLI without a version.
      [cliVersion]: `v${pulumiVersion}`,
      "main.pluginVersion": pluginVersion("kubernetes"),
    },
    labels: [
      { variable: cliVersion, module: "github.com/pulumi/pulumi/pkg/v3" },
      { ...kubernetesPluginLabel, standsInFor: "4.34.2" },
    ],
    copies: [
      kubernetesPluginFiles,
      // The script that starts dynamic providers.
      {
        module: "github.com/pulumi/pulumi/sdk/v3",
        into: "tool",
        files: { "nodejs/dist/pulumi-resource-pulumi-nodejs": "bin/pulumi-resource-pulumi-nodejs" },
      },
    ],
    stubs: true,
    edits: [...forNewerLibraries, ...asReleased, ...fewerInformers()],
    seconds: 230,
  },
  {
    name: "pulumi-resource-tls",
    packages: { ".": "pulumi-resource-tls" },
    variables: { "main.version": pluginVersion("tls") },
    labels: [
      {
        variable: "main.version",
        module: "github.com/hashicorp/terraform-provider-tls",
        // The release of Pulumi's plugin that has this commit of HashiCorp's provider.
        commit: { hash: "857b38cda3fc", release: "5.3.0" },
        standsInFor: "5.6.1",
      },
    ],
    stubs: true,
    seconds: 100,
  },
  // Only for tests: the plugin as it was before it created objects with a POST.
  {
    name: "lowest-kubernetes-plugin",
    module: "programs",
    packages: { "./pulumi-resource-kubernetes": "lowest-kubernetes-plugin" },
    variables: { "main.pluginVersion": kubernetesPluginSource },
    labels: [kubernetesPluginLabel],
    copies: [kubernetesPluginFiles],
    stubs: true,
    edits: [...forNewerLibraries, ...fewerInformers()],
    seconds: 30,
  },
  { name: "etcd-writer", packages: { ".": "etcd-writer" }, seconds: 20 },
  {
    name: "example-application",
    module: "../../examples/application/go",
    packages: { ".": "example-application" },
    seconds: 20,
  },
  // Older releases, for the tests of upgrades, downgrades and restores.
  { name: "etcd-3.6", packages: etcdPackages("-3.6"), seconds: 60 },
  { name: "etcd-3.5", packages: etcdPackages("-3.5"), seconds: 60 },
  // Only for the end-to-end test of snapshots in a bucket.
  { name: "rclone", packages: { ".": "rclone" }, seconds: 120 },
  // Only for tests. It shares most packages with the programs of the cluster.
  { name: "petset-controller", packages: { ".": "petset-controller" }, edits: fewerInformers("apps"), seconds: 20 },
  // Only for `make test-vault`. It shares most packages with the programs of the cluster.
  {
    name: "cert-manager-vault",
    packages: { ".": "cert-manager-vault" },
    edits: [...fewerInformers(), ...withoutRegistry],
    seconds: 60,
  },
  // Only for `make test-network`.
  {
    name: "kube-router",
    packages: { "github.com/cloudnativelabs/kube-router/v2/cmd/kube-router": "kube-router" },
    seconds: 240,
  },
];
