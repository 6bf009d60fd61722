/** `etcd:` before a key. Not in a value, a URL, a URN or a resource type, and not before a port or an image tag. */
const BEFORE_KEY = /(?<=^|[\s(`'])etcd:(?=[a-zA-Z[])(?!index:|v\d|latest\b)/g;

/** Replaces the prefix of the config keys in a message, for example with the name of a Pulumi project. */
export function withKeyPrefix(message: string, prefix: string | undefined): string {
  return prefix === undefined ? message : message.replace(BEFORE_KEY, () => `${prefix}:`);
}
