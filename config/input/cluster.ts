import * as z from "zod";
import { CHECK_NAMES } from "../check-names";
import { type Check, check, flag, list, mapOf, scalar, section, text, wholeNumber } from "../fields";
import { durationSeconds, isDnsSubdomain, isServiceName, semver } from "../formats";
import { isSupported, OLDEST_VERSION } from "../versions";
import { auth } from "./auth";
import { backup } from "./backup";
import { dnsLabel, GO_DURATION, NOT_EMPTY, OBJECT_NAME } from "./certificate";
import { DEFAULT_VERSION, MAX_REPLICAS } from "./constants";
import { defaultsKey } from "./defaults";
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
    test: (v) => semver(v) !== undefined,
    rule: "must be a version of etcd, without a leading v",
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
  rule: "must be the name of a member, or its name, `/` and a token",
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
    fix: "Set the flag in etcd:extraArgs instead",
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
        "`StatefulSet` (works in any Kubernetes cluster) or `PetSet` of apps.k8s.appscode.com/v1, whose controller must be installed.",
      ),
    podPlacementPolicy: text(OBJECT_NAME)
      .optional()
      .describe("Name of the PlacementPolicy of a PetSet. A StatefulSet cannot have one. Default: `default`."),
  }),
);

/** How updates are carried out, on Kubernetes and on hosts. */
export const rolloutFields = {
  stepTimeout: text(...TIMEOUT)
    .prefault("5m")
    .describe(
      "How long one step may take, such as the restart of a member or the checks before it, as a Go duration. After that time the update fails and names the reason, and the next update continues from there. Work on a large database gets more time.",
    ),
  issueTimeout: text(...TIMEOUT)
    .optional()
    .describe(
      "How long an update waits for cert-manager to issue a certificate, as a Go duration. Raise it if a person approves the requests. Default: `stepTimeout`.",
    ),
  lockTimeout: text(...TIMEOUT)
    .optional()
    .describe(
      "How long an update waits for another update of the same cluster to end, as a Go duration. A value below 30s counts as 30s. Default: `stepTimeout`.",
    ),
  restart: scalar(NOT_EMPTY)
    .optional()
    .describe(
      "A token of your choice, such as a date. Each new value restarts the members one at a time, without any other change. Removing the token restarts them, too.",
    ),
};

/** The keys of the stack config. Defaults that depend on other keys are not filled in yet. */
export const clusterConfig = z.strictObject({
  defaults: defaultsKey(
    "It leaves only the Service in the output `endpoints`, keeps an hour of history, prefers a separate zone for each member, admits only members on the peer port, and gives applications PKCS#8 keys. It also sets `pod.liveness` to `process`, and adds the shutdown delay to YAML for GitOps.",
  ),
  name: text(...CLUSTER_NAME)
    .prefault("etcd")
    .describe(
      "Name of the cluster, its workload and its client Service. It must be a DNS label of at most 52 characters, and cannot be changed once the cluster runs.",
    ),
  namespace: text(dnsLabel("Choose a namespace such as `etcd`"))
    .prefault("etcd")
    .describe("Namespace of the cluster. It cannot be changed once the cluster runs."),
  createNamespace: flag()
    .optional()
    .describe(
      "Whether to create the namespace. An existing namespace that this cluster's stack did not create is refused. `pulumi destroy` keeps the namespace, with the members' volumes in it. It cannot go from true back to false. Default: true, unless `namespace` is an Output, is `default`, or begins with `kube-`.",
    ),
  replicas: wholeNumber(...REPLICAS)
    .prefault(3)
    .meta({
      description:
        "Number of members: 1, 3, 5 or 7. Even numbers are accepted with a warning, because the additional member does not let the cluster survive more failures. A change adds or removes members one at a time. The other members do not restart, unless `tls.restartPolicy` is `Always`.",
      type: ["integer", "string"],
      minimum: 1,
      maximum: MAX_REPLICAS,
    }),
  version: text(...VERSION)
    .optional()
    .describe(
      `Version of etcd, 3.5.11 or later. Changing it restarts the members one at a time, and an update can move up or down by one minor release at most. Default: the version in the image's tag. Without an image, a new cluster gets ${DEFAULT_VERSION}, and a running one keeps its version when the package is upgraded.`,
    ),
  image: text({ ...IMAGE, fix: `Write repository:tag, such as \`quay.io/coreos/etcd:v${DEFAULT_VERSION}\`` })
    .optional()
    .describe(
      "Image of the members. It must contain /usr/local/bin/etcd. Snapshots, restores and recoveries also need `etcdctl` and `etcdutl` in it. Default: `quay.io/coreos/etcd:v<version>`.",
    ),
  imagePullPolicy: z
    .enum(["IfNotPresent", "Always", "Never"])
    .prefault("IfNotPresent")
    .describe("When the kubelet pulls the image."),
  workload: workload.prefault({}).meta({
    description:
      "The Kubernetes object that runs the members. It cannot be changed once the cluster runs. `PetSet` is short for `{ kind: PetSet }`.",
    type: ["object", "string"],
  }),
  storage: section({
    size: text(QUANTITY, POSITIVE)
      .prefault("8Gi")
      .describe(
        "Size of each member's volume, as a Kubernetes quantity. It can be raised if the StorageClass allows that: the volumes grow while the members run.",
      ),
    class: text({ ...OBJECT_NAME, test: (v) => v === "" || isDnsSubdomain(v) })
      .optional()
      .describe(
        'StorageClass of the members\' volumes. Default: the default class of the Kubernetes cluster. `""` means no class. If it changes, one member after the other gets a new volume and copies the data of the others.',
      ),
    labels: labels()
      .optional()
      .describe(
        "Additional labels of the members' PersistentVolumeClaims, for example for cost reports. Changing them restarts no member.",
      ),
    annotations: annotations()
      .optional()
      .describe(
        "Additional annotations of the members' PersistentVolumeClaims, for example for backup tools. Changing them restarts no member.",
      ),
  })
    .prefault({})
    .describe("The members' volumes. `pulumi destroy` keeps them."),
  resources: section({
    requests: quantities().describe(
      "Resources that are reserved for each member. Default: cpu 100m and memory 256Mi. If you set only `limits`, that default does not apply, and Kubernetes requests as much as the limits.",
    ),
    limits: quantities().describe("Maximum resources of each member. Default: no limit."),
  })
    .prefault({})
    .describe("CPU and memory of each member, as in a container's `resources`."),
  commonMetadata: commonMetadata
    .optional()
    .describe(
      "Labels and annotations of every Kubernetes object that pulumi-etcd creates, including pods, claims, Jobs and temporary objects. Keys for one kind of object, such as `pod.labels`, take precedence. A change that reaches the pods restarts the members one at a time. It reissues no certificate.",
    ),
  pod: pod
    .optional()
    .describe("Placement of the members' pods, and additions to them. Changes restart the members one at a time."),
  jobs: jobs
    .optional()
    .describe(
      "Resources, metadata and placement of the pods that take and restore snapshots. Changing it restarts no member.",
    ),
  service: service
    .optional()
    .describe(
      "Settings of the Services through which clients and members connect. Changing them restarts no member, with one exception that `stablePeers` describes.",
    ),
  networkPolicy: networkPolicy
    .optional()
    .describe(
      "Creates a NetworkPolicy that limits who may connect to the members. `networkPolicy: {}` uses every default. Default: no NetworkPolicy, because one would cut off clients that it does not list. Changing it restarts no member.",
    ),
  monitoring: monitoring
    .optional()
    .describe(
      "Lets Prometheus collect the members' metrics and raise alerts. Of these keys, only `monitoring.tls` restarts the members.",
    ),
  backup: backup
    .optional()
    .describe(
      "Creates a CronJob that takes snapshots of the data, verifies them and keeps them in a volume, an S3 bucket or a remote of rclone. Changing it restarts no member, except that `restore` stops them all.",
    ),
  clusterDomain: text({
    test: (v) => isDnsSubdomain(v),
    rule: "must be a DNS name without a dot at the end",
    fix: "Write the DNS domain of the Kubernetes cluster, such as `cluster.local`",
  })
    .prefault("cluster.local")
    .describe(
      "DNS domain of the Kubernetes cluster. It cannot be changed once the cluster runs, because it is part of the members' addresses.",
    ),
  settings: settings
    .optional()
    .describe(
      "Settings of etcd itself. Each one becomes a flag, under the name that your version of etcd uses. Changing one restarts the members one at a time.",
    ),
  extraArgs: mapOf(check(z.string(), ...FLAG_NAME), scalar())
    .prefault({})
    .describe(
      "Additional etcd flags without their leading dashes, such as `max-learners`, for everything that `settings` lacks. Changing one restarts the members one at a time.",
    ),
  extraEnv: list(
    section({
      name: text(...ENV_NAME).describe("Name of the variable. etcd's own variables (ETCD_*) are refused."),
      value: scalar().describe("Value of the variable. It is stored as plain text, so do not put secrets here."),
    }),
  )
    .prefault([])
    .describe(
      "Additional environment variables of the members, such as GOGC or GOMEMLIMIT. Changing one restarts the members one at a time.",
    ),
  tls: tls.optional().meta({
    description:
      "TLS for client and peer connections. Without it, both are plaintext. TLS can be added, changed and removed while the cluster runs.",
    type: ["object", "null"],
  }),
  auth: auth
    .optional()
    .describe(
      "Manages etcd's own authentication, and names the user with which updates sign in. Changing `auth.jwt` restarts the members one at a time, but the other keys restart no member. Without `auth`, updates send no password, and with TLS the cluster's client certificate identifies them as root.",
    ),
  maintenance: maintenance
    .optional()
    .describe("Compacts and defragments the members' databases. No member restarts for that."),
  protect: flag()
    .prefault(true)
    .describe(
      "Whether Pulumi refuses to delete or replace the workload, its headless Service and the namespace that the stack has created. Before `pulumi destroy`, set this to false and run `pulumi up`. Changing it restarts no member.",
    ),
  adopt: text(NOT_EMPTY)
    .optional()
    .describe(
      "Takes over a running cluster from another stack. Set it to the owner that the error message names, or only to that owner's ID. The preview shows the takeover. The key has no effect once this stack owns the cluster.",
    ),
  migrate: section({
    statefulSet: text(OBJECT_NAME).describe("Name of the StatefulSet that runs the etcd, in the cluster's namespace."),
    removeOld: flag()
      .optional()
      .describe(
        "Whether the members of that StatefulSet leave the cluster, and their pods are deleted. Their volumes are kept. Set it once no client uses these members any more. Default: false.",
      ),
  })
    .optional()
    .describe(
      "Takes over the etcd of another StatefulSet, such as that of a chart, without a pause: the members of a new cluster join it and copy its data. Clients can use old and new members until you set `removeOld`. It cannot be added to a cluster that already runs.",
    ),
  rollout: section({
    ...rolloutFields,
    skipChecks: list(z.enum(CHECK_NAMES))
      .optional()
      .describe(
        "Predictions about the members' pods that only warn, where they would otherwise refuse the update. `admission` checks that policies admit the pods, and includes `quota` for ResourceQuotas and `objects` for the objects that the pods name. `nodes` checks that a node can take each pod, `placementPolicy` the rules of a PetSet, `eviction` the disruption budgets, `features` that Kubernetes supports the pods' fields, and `diskSpace` that a volume has room for a defragmentation. Without these checks, an update may stop a member whose next pod cannot start.",
      ),
    replace: text(REPLACED)
      .optional()
      .describe(
        "Replaces one member whose data is lost or damaged. Set it to the member's name, such as `etcd-1`. The member is removed, its volume is deleted, and it joins again with a copy of the others' data. Each new value replaces the member once: to replace it again, add a token of your choice, such as `etcd-1/2026-01-01`. All other members must be healthy.",
      ),
    recover: text(REPLACED)
      .optional()
      .describe(
        "Recovers a cluster that has lost more than half of its volumes. Set it to the name of the member whose data you want to keep, such as `etcd-1`. Writes that only the lost members had are lost. The data is copied and verified first. Then every member gets a new volume, and the old ones are deleted, including that of this member. Each new value does this once: to do it again, add a token of your choice, such as `etcd-1/2026-01-01`.",
      ),
  })
    .prefault({})
    .describe("How updates are carried out."),
});

export type ClusterConfig = z.output<typeof clusterConfig>;
