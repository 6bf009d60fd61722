import type { Outline } from "./key-page";

export const CLUSTER_OUTLINE: Outline = {
  file: "keys.md",
  opening: `# All config keys

These are the keys of the stack config, where they have the prefix \`etcd:\`, and the arguments of \`EtcdCluster\`. In a key, \`[]\` stands for
an entry of a list. \`EtcdHosts\` has [its own page](hosts-keys.md). \`make schema\` generates both pages.`,
  essentials: {
    defaults: "Select the recommended defaults. Write `2` in every new config.",
    name: "Name the cluster and its Service. You cannot change the name later.",
    namespace: "Choose the namespace, which you cannot change later either.",
    replicas: "Choose the number of members, usually 3 or 5.",
    version: "Choose or upgrade the version of etcd.",
    storage: "Choose the size and the StorageClass of the volumes.",
    resources: "Give the members CPU and memory.",
    "tls.issuer": "Turn TLS on with cert-manager. Without cert-manager, use `tls.ca`.",
    "tls.clients": "Give each application a certificate, and have it restarted when it needs a new one.",
    "tls.client.alsoPlaintext": "Keep serving plaintext clients while you add or remove TLS.",
    "backup.schedule": "Take snapshots regularly.",
    protect: "Allow `pulumi destroy`, by setting it to `false`.",
  },
  sections: [
    {
      title: "The cluster",
      introduction:
        "See the guides to [configuration](../configuration.md), [scaling and upgrades](../changes.md), and [PetSets](../petset.md).",
      keys: [
        "defaults",
        "name",
        "namespace",
        "createNamespace",
        "clusterDomain",
        "replicas",
        "version",
        "image",
        "imagePullPolicy",
        "workload",
        "commonMetadata",
        "protect",
      ],
    },
    {
      title: "Storage and resources",
      introduction:
        "The [production checklist](../production.md) helps with sizes, and you can [change them later](../changes.md).",
      keys: ["storage", "resources"],
    },
    {
      title: "Pods",
      introduction:
        "See the guides to [zones](../zones.md), and to [quotas, Pod Security and service meshes](../namespaces.md).",
      keys: ["pod"],
    },
    {
      title: "Settings of etcd",
      introduction: "The guide to [configuration](../configuration.md) explains how these values are checked.",
      keys: ["settings", "extraArgs", "extraEnv"],
    },
    {
      title: "Services",
      introduction:
        "See the guides to [access from outside](../access.md) and to [stable addresses for the members](../peers.md).",
      keys: ["service"],
    },
    {
      title: "Network policy",
      introduction:
        "See the guides to [access](../access.md) and to [namespaces that deny all traffic](../namespaces.md).",
      keys: ["networkPolicy"],
    },
    {
      title: "TLS: the source of certificates",
      introduction:
        "TLS needs exactly one of these four sources. The guide to [certificates](../certificates.md) compares them.",
      keys: ["tls", "tls.issuerRef", "tls.issuer", "tls.ca", "tls.secrets"],
    },
    {
      title: "TLS: the cluster's certificates",
      introduction: "These keys change the names, lifetimes and algorithms of the [certificates](../certificates.md).",
      keys: ["tls.certificates", "tls.qualifiedNamesOnly"],
    },
    {
      title: "TLS: certificates for applications",
      introduction: "The guide for [clients](../clients.md) shows how an application uses its certificate.",
      keys: ["tls.clients", "tls.trustBundle"],
    },
    {
      title: "TLS: accepted connections",
      introduction: "The guide to [security](../security.md) explains whom the two ports admit.",
      keys: ["tls.client", "tls.peer", "tls.trustedCAs", "tls.minVersion", "tls.cipherSuites"],
    },
    {
      title: "TLS: rotation and a new CA",
      introduction:
        "To rotate the CA, raise `tls.issuer.generation` or `tls.ca.generation`. The guide to [TLS](../tls.md) has the steps.",
      keys: ["tls.rotate", "tls.pauseCAChange", "tls.restartPolicy"],
    },
    {
      title: "Authentication and users",
      introduction: "The guide to [access](../access.md) shows how to turn authentication on while applications run.",
      keys: ["auth"],
    },
    {
      title: "Backups",
      introduction: "The guide to [backups](../backups.md) has an example for each kind of storage.",
      keys: [
        "backup",
        "backup.schedule",
        "backup.retention",
        "backup.before",
        "backup.image",
        "backup.volume",
        "backup.s3",
        "backup.remote",
      ],
    },
    {
      title: "Restore and recovery",
      introduction:
        "These keys are [one-time requests](../requests.md) that delete data. Read the guide to [backups](../backups.md) or [the runbook](../recovery.md) first.",
      keys: ["backup.restore", "rollout.replace", "rollout.recover"],
    },
    {
      title: "Pods of Jobs",
      introduction: "You mostly need these keys under [quotas or a service mesh](../namespaces.md).",
      keys: ["jobs"],
    },
    {
      title: "Monitoring",
      introduction: "The guide to [monitoring](../monitoring.md) lists the alerts.",
      keys: ["monitoring"],
    },
    {
      title: "Defragmentation",
      introduction: "The guide to [routine changes](../changes.md) says what clients notice of a defragmentation.",
      keys: ["maintenance"],
    },
    {
      title: "Updates",
      introduction: "The guide to [updates](../updates.md) says what happens when one fails or is interrupted.",
      keys: [
        "rollout",
        "rollout.restart",
        "rollout.stepTimeout",
        "rollout.issueTimeout",
        "rollout.lockTimeout",
        "rollout.skipChecks",
      ],
    },
    {
      title: "Taking over a cluster",
      introduction:
        "You can [adopt the cluster of another stack](../access.md), or [migrate from another StatefulSet](../migrate.md).",
      keys: ["adopt", "migrate"],
    },
  ],
};
