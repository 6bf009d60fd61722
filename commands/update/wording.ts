/** The engine's messages are written for Pulumi. These rules, applied in order, adapt them to this command. */
const RULES: [RegExp, string][] = [
  [/\b[Rr]un `pulumi config rm '?([^'`]+)'?`, and then `pulumi config set [^`]*`/g, "Write $1 as nested keys"],
  [/\b[Rr]un `pulumi config set --path '?([^' ]+)'? '?([^`]*?)'?`/g, "set $1 to $2"],
  [/`pulumi config set --path '?([^' ]+)'? ([^`]*)`/g, "set $1 to $2"],
  [/`pulumi config rm ([^`]*)`/g, "delete $1"],
  [
    /\b([Rr])un `pulumi refresh`(?: first)?(?:,? then| and) `pulumi up`/g,
    "$1un your apply command, and then pulumi-etcd-update",
  ],
  [/\b([Rr])un `pulumi up --refresh`/g, "$1un your apply command"],
  [/pulumi preview --json shows/g, "the lock file will have"],
  [/pulumi preview\b/g, "pulumi-etcd-update --preview"],
  [/pulumi up\b/g, "pulumi-etcd-update"],
  [
    /; add --refresh if [^.(]*| for the whole stack, without --target or --exclude| of the whole stack, without --target or --exclude/g,
    "",
  ],
  [/(?:, or |, )kubernetes:(?:kubeconfig and kubernetes:)?context(?: of the stack)?/g, ""],
  [/the caBundle output/g, "ca.crt of the ConfigMap in trustBundleName"],
  [/the stack's state/g, "the lock file"],
  [/Pulumi would/g, "the update would"],
];

/** `prefix`: what the user types before a config key. */
export function reworded(text: string, prefix: "etcd:" | ""): string {
  const plain = RULES.reduce((result, [pattern, replacement]) => result.replace(pattern, replacement), text);
  return plain.replace(/(?<![\w/.-])etcd:(?=[a-z][A-Za-z])/g, prefix);
}
