import { valid } from "semver";
import * as z from "zod";
import { CHECK_NAMES } from "../check-names";
import { type Check, check, flag, list, mapOf, scalar, section, text, wholeNumber } from "../fields";
import { durationSeconds, isDnsSubdomain, isServiceName } from "../formats";
import { keyName } from "../terms";
import { isSupported, OLDEST_VERSION } from "../versions";
import { auth } from "./auth";
import { backup } from "./backup";
import { dnsLabel, GO_DURATION, NOT_EMPTY, OBJECT_NAME } from "./certificate";
import { DEFAULT_VERSION, MAX_REPLICAS } from "./constants";
import { COMMON_LINES, defaultsKey } from "./defaults";
import { IMAGE } from "./image";
import { jobs } from "./jobs";
import { maintenance } from "./maintenance";
import { annotations, commonMetadata, labels } from "./metadata";
import { monitoring } from "./monitoring";
import { networkPolicy } from "./network-policy";
import { pod, quantities } from "./pod";
import { POSITIVE, QUANTITY } from "./quantity";
import { NOT_RESERVED } from "./reserved-flags";
import { service } from "./service";
import { settings } from "./settings";
import { tls } from "./tls";

const CLUSTER_NAME: Check<string>[] = [
  {
    test: isServiceName,
    rule: "must be a DNS label: lower-case letters, digits and `-`; a letter first, no `-` at the end",
    fix: "Choose a name such as `etcd` or `orders-etcd`",
  },
  {
    test: (v) => v.length <= 52,
    rule: "must have at most 52 characters, because a StatefulSet with a longer name creates no pods",
    fix: "Choose a shorter name",
  },
];

const VERSION: Check<string>[] = [
  {
    test: (v) => valid(v) === v,
    rule: "must be an etcd version, without a leading v",
    fix: `Write major.minor.patch, such as \`${DEFAULT_VERSION}\``,
  },
  {
    test: isSupported,
    rule: `must be ${OLDEST_VERSION} or later, because older releases have no /readyz to probe`,
    fix: `Choose \`${DEFAULT_VERSION}\`. To adopt one on hosts, see docs/hosts-adoption.md (An etcd that is too old)`,
  },
];

const REPLICAS: Check<number>[] = [
  { test: (v) => v >= 1, rule: "must be 1 or more", fix: "Choose 1, 3, 5 or 7" },
  {
    test: (v) => v <= MAX_REPLICAS,
    rule: "must be at most 7, because every write waits for more than half of the members",
    fix: "Choose 3, 5 or 7",
  },
];

/** Names of etcd flags, without those that pulumi-etcd sets itself. */
const FLAG_NAME: Check<string>[] = [
  { test: (v) => !v.startsWith("-"), rule: "must not have leading dashes", fix: "Remove the dashes" },
  {
    test: (v) => /^[a-z0-9]+(-[a-z0-9]+)*$/.test(v),
    rule: "must be the name of an etcd flag",
    fix: "Write it as `etcd --help` prints it, such as `max-learners`",
  },
  NOT_RESERVED,
];

const TIMEOUT: Check<string>[] = [
  GO_DURATION,
  { test: (v) => durationSeconds(v)! >= 1, rule: "must be at least 1s", fix: "Write a duration such as `5m`" },
];

export const REPLACED: Check<string> = {
  test: (v) => /^[^\s/]+(\/\S+)?$/.test(v),
  rule: "must be a member name, optionally followed by `/` and a token",
  fix: "Write it as `etcd-1` or `etcd-1/2026-01-01`",
};

const ENV_NAME: Check<string>[] = [
  {
    test: (v) => /^[A-Za-z_][A-Za-z0-9_.-]*$/.test(v),
    rule: "must be the name of an environment variable",
    fix: "Use letters, digits and `_`; the first character must not be a digit",
  },
  {
    test: (v) => !v.startsWith("ETCD_"),
    rule: "must not begin with ETCD_, because etcd exits if a flag and its variable are both set",
    fix: () => `Set the flag in ${keyName("extraArgs")} instead`,
  },
  { test: (v) => v !== "POD_NAME", rule: "is set by pulumi-etcd", fix: "Choose another name" },
];

const workload = z.preprocess(
  (value) => (typeof value === "string" && !value.trim().startsWith("{") ? { kind: value } : value),
  section({
    kind: z
      .enum(["StatefulSet", "PetSet"])
      .prefault("StatefulSet")
      .describe(
        "`StatefulSet` works in any Kubernetes cluster. `PetSet` (apps.k8s.appscode.com/v1) requires the PetSet controller.",
      ),
    podPlacementPolicy: text(OBJECT_NAME)
      .optional()
      .describe("Name of the PetSet's PlacementPolicy. Not allowed with a StatefulSet. Default: `default`."),
  }),
);

/** Update settings, on Kubernetes and on hosts. */
const ACCEPTED_CLIENT = {
  test: (value: string): boolean => /^[a-z0-9]+\/[^\s/]+(\/\S+)?$/.test(value),
  rule: "must name a client as kind/name",
  fix: "Copy the entry from the refusal, such as `deployment/checkout` or `client/checkout`",
};

export const rolloutFields = {
  stepTimeout: text(...TIMEOUT)
    .prefault("5m")
    .describe(
      "Timeout for one step, such as a member restart or the checks before it, as a Go duration. On timeout the update fails with the reason, and the next update resumes from there. Steps on a large database get more time.",
    ),
  issueTimeout: text(...TIMEOUT)
    .optional()
    .describe(
      "How long an update waits for cert-manager to issue a certificate, as a Go duration. Increase it if requests need manual approval. Default: `stepTimeout`.",
    ),
  lockTimeout: text(...TIMEOUT)
    .optional()
    .describe(
      "How long an update waits for another update of the same cluster to finish, as a Go duration. Values below 30s count as 30s. Default: `stepTimeout`.",
    ),
  restart: scalar(NOT_EMPTY)
    .optional()
    .describe(
      "An arbitrary token, such as a date. Changing or removing it triggers a rolling restart without any other change.",
    ),
};

/** The keys of the stack config. Defaults that depend on other keys are applied later. */
export const clusterConfig = z.strictObject({
  defaults: defaultsKey([
    ...COMMON_LINES,
    "service.stableEndpoints: false",
    "pod.liveness: read",
    "pod.topologySpreadConstraints: []",
  ]),
  name: text(...CLUSTER_NAME)
    .prefault("etcd")
    .describe(
      "Name of the cluster, its workload and its client Service. It must be a DNS label of at most 52 characters, and cannot be changed after creation.",
    ),
  namespace: text(dnsLabel("Choose a namespace such as `etcd`"))
    .prefault("etcd")
    .describe("Namespace of the cluster. It cannot be changed after creation."),
  createNamespace: flag()
    .optional()
    .describe(
      "Whether to create the namespace. An existing namespace that this cluster's stack did not create is rejected. `pulumi destroy` keeps the namespace and the members' volumes in it. It cannot be changed from true to false. Default: true, unless `namespace` is an Output, is `default`, or starts with `kube-`.",
    ),
  replicas: wholeNumber(...REPLICAS)
    .prefault(3)
    .meta({
      description:
        "Number of members: 1, 3, 5 or 7. An even number causes a warning, because the extra member adds no fault tolerance. Changing it adds or removes members one at a time. The other members do not restart unless `tls.restartPolicy` is `Always`.",
      type: ["integer", "string"],
      minimum: 1,
      maximum: MAX_REPLICAS,
    }),
  version: text(...VERSION)
    .optional()
    .describe(
      `etcd version, 3.5.11 or later. Changing it triggers a rolling restart. An update can upgrade or downgrade by at most one minor version. Default: the version in the image tag. Without an image, a new cluster gets ${DEFAULT_VERSION}, and an existing cluster keeps its version when you upgrade the package.`,
    ),
  image: text({ ...IMAGE, fix: `Write repository:tag, such as \`quay.io/coreos/etcd:v${DEFAULT_VERSION}\`` })
    .optional()
    .describe(
      "Container image for the members. It must contain /usr/local/bin/etcd. Snapshots, restores and recoveries also need `etcdctl` and `etcdutl`. Default: `quay.io/coreos/etcd:v<version>`.",
    ),
  imagePullPolicy: z
    .enum(["IfNotPresent", "Always", "Never"])
    .prefault("IfNotPresent")
    .describe("When the kubelet pulls the image."),
  workload: workload.prefault({}).meta({
    description:
      "The Kubernetes object that runs the members. It cannot be changed after creation. `PetSet` is shorthand for `{ kind: PetSet }`.",
    type: ["object", "string"],
  }),
  storage: section({
    size: text(QUANTITY, POSITIVE)
      .prefault("8Gi")
      .describe(
        "Size of each member's volume, as a Kubernetes quantity. You can increase it if the StorageClass allows expansion: the volumes are expanded online, and the quota stays.",
      ),
    class: text({ ...OBJECT_NAME, test: (v) => v === "" || isDnsSubdomain(v) })
      .optional()
      .describe(
        'StorageClass of the members\' volumes. Default: the default StorageClass. `""` means no class. Changing it gives each member a new volume, one at a time, and the member resyncs from its peers.',
      ),
    labels: labels()
      .optional()
      .describe(
        "Additional labels for the members' PVCs, such as for cost reports. Changing them does not restart members.",
      ),
    annotations: annotations()
      .optional()
      .describe(
        "Additional annotations for the members' PVCs, such as for backup tools. Changing them does not restart members.",
      ),
  })
    .prefault({})
    .describe("The members' volumes. `pulumi destroy` keeps them."),
  resources: section({
    requests: quantities().describe(
      "Resource requests for each member. Default: cpu 100m and memory 256Mi. If you set only `limits`, Kubernetes uses the limits as requests instead.",
    ),
    limits: quantities().describe("Resource limits for each member. Default: no limit."),
  })
    .prefault({})
    .describe("CPU and memory for each member, as in a container's `resources`."),
  commonMetadata: commonMetadata
    .optional()
    .describe(
      "Labels and annotations for every Kubernetes object that pulumi-etcd creates, including pods, PVCs, Jobs and temporary objects. More specific keys, such as `pod.labels`, take precedence. A change that affects the pods triggers a rolling restart. Certificates are not reissued.",
    ),
  pod: pod.optional().describe("Scheduling and customization of the members' pods. Changes trigger a rolling restart."),
  jobs: jobs
    .optional()
    .describe(
      "Resources, metadata and scheduling of the pods that take and restore snapshots. Changing it does not restart members.",
    ),
  service: service
    .optional()
    .describe(
      "The Services that clients and members connect to. Changes do not restart members, except as described for `stablePeers`.",
    ),
  networkPolicy: networkPolicy
    .optional()
    .describe(
      "Creates a NetworkPolicy that restricts access to the members. `networkPolicy: {}` uses the defaults. Default: no NetworkPolicy, because it would block unlisted clients. Changing it does not restart members.",
    ),
  monitoring: monitoring
    .optional()
    .describe("Prometheus scraping and alerts. Of these keys, only `monitoring.tls` restarts the members."),
  backup: backup
    .optional()
    .describe(
      "Creates a CronJob that takes snapshots, verifies them and stores them in a volume, an S3 bucket or an rclone remote. Changing it does not restart members, except that `restore` stops them all.",
    ),
  clusterDomain: text({
    test: (v) => isDnsSubdomain(v),
    rule: "must be a DNS name without a trailing dot",
    fix: "Write the DNS domain of the Kubernetes cluster, such as `cluster.local`",
  })
    .prefault("cluster.local")
    .describe(
      "DNS domain of the Kubernetes cluster. It cannot be changed after creation, because it is part of the members' addresses.",
    ),
  settings: settings
    .optional()
    .describe(
      "etcd settings. Each is passed as the matching flag for your etcd version. Changes trigger a rolling restart.",
    ),
  extraArgs: mapOf(check(z.string(), ...FLAG_NAME), scalar())
    .prefault({})
    .describe(
      "Additional etcd flags without leading dashes, such as `max-learners`, for anything that `settings` does not cover. Changes trigger a rolling restart.",
    ),
  extraEnv: list(
    section({
      name: text(...ENV_NAME).describe("Name of the variable. etcd's own variables (ETCD_*) are rejected."),
      value: scalar().describe("Value of the variable. It is stored as plain text, so do not put secrets here."),
    }),
  )
    .prefault([])
    .describe(
      "Additional environment variables for the members, such as GOGC or GOMEMLIMIT. Changes trigger a rolling restart.",
    ),
  tls: tls.optional().meta({
    description:
      "TLS for client and peer connections. Without it, both are plaintext. TLS can be added, changed and removed on a running cluster.",
    type: ["object", "null"],
  }),
  auth: auth
    .optional()
    .describe(
      "Manages etcd authentication, and sets the user that updates authenticate as. Only changes to `auth.jwt` trigger a rolling restart. Without `auth`, updates send no password, and with TLS the cluster's client certificate identifies them as root.",
    ),
  maintenance: maintenance.optional().describe("Compacts and defragments the members' databases, without restarts."),
  protect: flag()
    .prefault(true)
    .describe(
      "Whether Pulumi refuses to delete or replace the workload, its headless Service and the namespace that the stack created. Before `pulumi destroy`, set this to false and run `pulumi up`. Changing it does not restart members.",
    ),
  adopt: text(NOT_EMPTY)
    .optional()
    .describe(
      "Adopts a running cluster from another stack. Set it to the owner named in the error message, or just the owner's ID. The preview shows the adoption. The key has no effect once this stack owns the cluster.",
    ),
  migrate: section({
    statefulSet: text(OBJECT_NAME).describe(
      "Name of the StatefulSet that runs the old etcd, in the cluster's namespace.",
    ),
    removeOld: flag()
      .optional()
      .describe(
        "Whether to remove the old StatefulSet's members from the cluster and delete their pods. Their volumes are kept. Set it once no clients use the old members. Default: false.",
      ),
  })
    .optional()
    .describe(
      "Migrates etcd from another StatefulSet, such as a Helm chart's, without downtime: the new members join the old cluster and replicate its data. Clients can use old and new members until you set `removeOld`. It cannot be added to an existing cluster.",
    ),
  rollout: section({
    ...rolloutFields,
    skipChecks: list(z.enum(CHECK_NAMES))
      .optional()
      .describe(
        "Preflight checks that only warn instead of failing the update. `admission` checks that policies admit the pods, and includes `quota` (ResourceQuotas) and `objects` (objects that the pods reference). `nodes` checks that each pod fits on a node, `placementPolicy` the PetSet's rules, `eviction` the disruption budgets, `features` that Kubernetes supports the pods' fields, and `diskSpace` that a volume has enough free space to defragment. If you skip a check, an update may stop a member whose new pod cannot start.",
      ),
    replace: text(REPLACED)
      .optional()
      .describe(
        "Replaces one member whose data is lost or damaged. Set it to the member's name, such as `etcd-1`. The member is removed, its volume is deleted, and it rejoins and resyncs from its peers. Each value is applied once: to repeat the replacement, append a token, as in `etcd-1/2026-01-01`. All other members must be healthy. If the members have different data and no majority agrees, name the member to copy from, as in `etcd-1/from-etcd-0`.",
      ),
    recover: text(REPLACED)
      .optional()
      .describe(
        "Recovers a cluster that has lost more than half of its volumes. Set it to the name of the member whose data you want to keep, such as `etcd-1`. Writes that reached only the lost members are lost. The data is copied and verified first. Then every member, including this one, gets a new volume, and the old volumes are deleted. Each value is applied once: to repeat the recovery, append a token, as in `etcd-1/2026-01-01`.",
      ),
  })
    .prefault({})
    .describe("How updates are applied."),
  acceptChanges: list(text(ACCEPTED_CLIENT))
    .optional()
    .describe(
      "Clients that may lose access in this update, as its refusal names them: a workload such as `deployment/checkout`, or `client/` and a name from `tls.clients`. Each entry counts for one update, even if it stays in the config or a revert brings it back. To accept another loss, append a token, as in `deployment/checkout/2`.",
    ),
});

export type ClusterConfig = z.output<typeof clusterConfig>;
