import type { Outline } from "./key-page";

export const CLUSTER_OUTLINE: Outline = {
  file: "keys.md",
  opening: `# All config keys

These are the keys of the stack config, where they have the \`etcd:\` prefix, and the arguments of \`EtcdCluster\`. In a key, \`[]\` stands for
a list entry. \`EtcdHosts\` has [its own page](hosts-keys.md). \`make schema\` generates both pages.`,
  essentials: {
    name: "Name the cluster and its Service. You cannot change the name later.",
    namespace: "Choose the namespace, which you cannot change later either.",
    replicas: "Choose the number of members, usually 3 or 5.",
    version: "Choose or upgrade the etcd version.",
    storage: "Choose the size and the StorageClass of the volumes.",
    resources: "Give the members CPU and memory.",
    "tls.issuer": "Turn TLS on with cert-manager. Without cert-manager, use `tls.ca`.",
    "tls.clients": "Give each application a certificate, and have it restarted when it needs a new certificate.",
    "tls.client.alsoPlaintext": "Keep serving plaintext clients while you add or remove TLS.",
    "backup.schedule": "Take snapshots regularly.",
    protect: "Allow `pulumi destroy` by setting it to `false`.",
  },
  sections: [
    {
      title: "The cluster",
      introduction:
        "See the guides to [configuration](../configuration.md), [scaling and upgrades](../changes.md), and [PetSets](../petset.md).",
      keys: [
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
        "The [production checklist](../production.md) helps with sizing, and you can [resize later](../changes.md).",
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
      introduction: "The [configuration guide](../configuration.md) explains how these values are validated.",
      keys: ["settings", "extraArgs", "extraEnv"],
    },
    {
      title: "Services",
      introduction: "See the guides to [external access](../access.md) and to [stable peer addresses](../peers.md).",
      keys: ["service"],
    },
    {
      title: "Network policy",
      introduction: "See the guides to [access](../access.md) and to [default-deny namespaces](../namespaces.md).",
      keys: ["networkPolicy"],
    },
    {
      title: "TLS: the source of certificates",
      introduction:
        "TLS needs exactly one of these four sources. The [certificates guide](../certificates.md) compares them.",
      keys: ["tls", "tls.issuerRef", "tls.issuer", "tls.ca", "tls.secrets"],
    },
    {
      title: "TLS: the cluster's certificates",
      introduction: "These keys change the names, lifetimes and algorithms of the [certificates](../certificates.md).",
      keys: ["tls.certificates", "tls.qualifiedNamesOnly"],
    },
    {
      title: "TLS: certificates for applications",
      introduction: "The [clients guide](../clients.md) shows how an application uses its certificate.",
      keys: ["tls.clients", "tls.trustBundle"],
    },
    {
      title: "TLS: accepted connections",
      introduction: "The [security guide](../security.md) explains who can connect to the two ports.",
      keys: ["tls.client", "tls.peer", "tls.trustedCAs", "tls.minVersion", "tls.cipherSuites"],
    },
    {
      title: "TLS: certificate and CA rotation",
      introduction:
        "To rotate the CA, increment `tls.issuer.generation` or `tls.ca.generation`. The [TLS guide](../tls.md) has the steps.",
      keys: ["tls.rotate", "tls.pauseCAChange", "tls.restartPolicy"],
    },
    {
      title: "Authentication and users",
      introduction:
        "The [access guide](../access.md) shows how to enable authentication while applications are running.",
      keys: ["auth"],
    },
    {
      title: "Backups",
      introduction: "The [backup guide](../backups.md) has an example for each kind of storage.",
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
        "These keys are [one-time requests](../requests.md) that delete data. Read the [backup guide](../backups.md) or [the runbook](../recovery.md) first.",
      keys: ["backup.restore", "rollout.replace", "rollout.recover"],
    },
    {
      title: "Pods of Jobs",
      introduction: "You mostly need these keys with [quotas or a service mesh](../namespaces.md).",
      keys: ["jobs"],
    },
    {
      title: "Monitoring",
      introduction: "The [monitoring guide](../monitoring.md) lists the alerts.",
      keys: ["monitoring"],
    },
    {
      title: "Defragmentation",
      introduction: "The guide to [routine changes](../changes.md) explains how defragmentation affects clients.",
      keys: ["maintenance"],
    },
    {
      title: "Updates",
      introduction:
        "The guide to [updates](../updates.md) explains what happens when an update fails or is interrupted.",
      keys: [
        "rollout",
        "rollout.restart",
        "rollout.stepTimeout",
        "rollout.issueTimeout",
        "rollout.lockTimeout",
        "rollout.skipChecks",
        "acceptChanges",
      ],
    },
    {
      title: "Adoption and migration",
      introduction:
        "You can [adopt a cluster from another stack](../access.md), or [migrate from another StatefulSet](../migrate.md).",
      keys: ["adopt", "migrate"],
    },
  ],
};
