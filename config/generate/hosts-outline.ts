import type { Outline } from "./key-page";

export const HOSTS_OUTLINE: Outline = {
  file: "hosts-keys.md",
  opening: `# Keys of EtcdHosts

These are the arguments of \`EtcdHosts\`. The [hosts guide](../hosts.md) explains four more: \`ca\`, \`caKey\` and \`certificates\` for your own
CA or certificates, and \`rootPassword\`. In a key, \`[]\` stands for a list entry. \`make schema\` generates this page.`,
  essentials: {
    "hosts[].name": "Name each member.",
    "hosts[].address": "Set the address that clients and peers connect to.",
    "ssh.user": "Log in as a non-root user.",
    "ssh.privateKeyFile": "Log in with a key file instead of the SSH agent.",
    binary: "Set the path of etcd on the hosts, or have it copied there.",
    version: "Declare the version of that binary.",
    "tls.ca": "Turn TLS on, with a CA that Pulumi creates.",
    "tls.client": "Keep serving plaintext clients while you add or remove TLS, with `alsoPlaintext`.",
    "backup.schedule": "Take snapshots regularly.",
    adopt: "Adopt an etcd that is already running on the hosts.",
    protect: "Allow `pulumi destroy` by setting it to `false`.",
  },
  sections: [
    {
      title: "The cluster",
      introduction:
        "The [hosts guide](../hosts.md) shows how to create a cluster. You can also [adopt an existing cluster](../hosts-adoption.md).",
      keys: ["name", "version", "protect", "adopt", "acceptChanges"],
    },
    {
      title: "SSH",
      introduction:
        "These settings apply to all hosts. The [hosts guide](../hosts.md) says what their SSH servers must allow.",
      keys: ["ssh"],
    },
    {
      title: "Hosts",
      introduction: "The [hosts guide](../hosts.md) shows how to add and remove hosts.",
      keys: ["hosts"],
    },
    {
      title: "Installation",
      introduction: "The [hosts guide](../hosts.md) covers existing installations and the install scripts.",
      keys: ["binary", "dataDir", "configDir", "service", "user", "rollCall"],
    },
    {
      title: "Settings of etcd",
      introduction: "The [configuration guide](../configuration.md) explains how these values are validated.",
      keys: ["settings", "extraArgs", "extraEnv"],
    },
    {
      title: "TLS",
      introduction: "See the guides to [TLS changes](../tls.md) and to [security](../security.md).",
      keys: ["tls"],
    },
    {
      title: "Backups",
      introduction: "The [hosts guide](../hosts.md) explains how hosts take snapshots.",
      keys: ["backup", "backup.schedule", "backup.directory", "backup.retention", "backup.before"],
    },
    {
      title: "Restore and recovery",
      introduction: "These keys discard data, so read the guide to [recovery on hosts](../hosts-recovery.md) first.",
      keys: ["backup.restore", "rollout.replace", "rollout.recover", "discardData"],
    },
    {
      title: "Updates and defragmentation",
      introduction: "See the guides to [updates](../updates.md) and to [routine changes](../changes.md).",
      keys: [
        "rollout",
        "rollout.restart",
        "rollout.stepTimeout",
        "rollout.lockTimeout",
        "rollout.issueTimeout",
        "maintenance",
      ],
    },
  ],
};
