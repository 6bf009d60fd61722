/** How a driver's user edits the config and runs updates. Messages and alerts are built from these terms. */
export interface Terms {
  /** What the user types before a config key. */
  keyPrefix: string;
  /** The commands that update the cluster, and that only show the plan. */
  update: string;
  preview: string;
  /** What to run after somebody else has changed or deleted one of the objects that the driver declares. */
  reapply: string;
  /** What to run after somebody has deleted the workload. */
  recreate: string;
  /** What to run if an update has skipped some of the cluster's resources. */
  wholeUpdate: string;
  /** What remembers the last update. */
  state: string;
  /** What deletes and replaces objects. */
  applier: string;
  /** Where the user finds the whole spec. */
  wholeSpec: string;
  /** Where the user finds the CAs for clients. */
  caBundle: string;
  /** The settings that select the Kubernetes cluster. */
  context: string;
  /** How to declare that the cluster needs an object of the same program, if the driver can create such objects. */
  dependsOn?: string;
  /** A clause that tells the user how to start an empty cluster if no member has data, if one step does that. */
  startEmpty?: string;
  /** A clause that tells the user to change a key. `value` is quoted for a shell. */
  setKey(path: string, value: string): string;
  removeKey(path: string): string;
  /** The fix for a path that was saved as one key. */
  nestKey(path: string): string;
}

export const PULUMI_TERMS: Terms = {
  keyPrefix: "etcd:",
  update: "pulumi up",
  preview: "pulumi preview",
  reapply: "`pulumi up --refresh`",
  recreate: "`pulumi refresh`, then `pulumi up`",
  wholeUpdate: "the update of the whole stack, without --target or --exclude",
  state: "the stack's state",
  applier: "Pulumi",
  wholeSpec: "`pulumi preview --json` shows the whole spec",
  caBundle: "the caBundle output",
  context: "KUBECONFIG, or kubernetes:kubeconfig and kubernetes:context of the stack",
  dependsOn: "If the program creates it, add it to the cluster's `dependsOn`",
  setKey: (path, value) => `run \`pulumi config set --path ${path} ${value}\``,
  removeKey: (path) => `run \`pulumi config rm ${path}\``,
  nestKey: (path) => `Run \`pulumi config rm '${path}'\`, and then \`pulumi config set --path '${path}' VALUE\``,
};

/** For a stack file that is rendered to YAML. */
export const STACK_FILE_TERMS: Terms = {
  keyPrefix: "etcd:",
  update: "pulumi-etcd-update",
  preview: "pulumi-etcd-update --preview",
  reapply: "your apply command",
  recreate: "your apply command, then pulumi-etcd-update",
  wholeUpdate: "the update again",
  state: "the lock file",
  applier: "the update",
  wholeSpec: "the lock file will have the whole spec",
  caBundle: "ca.crt of the ConfigMap in trustBundleName",
  context: "KUBECONFIG",
  startEmpty: "run `npx pulumi-etcd-update --start-empty`",
  setKey: (path, value) => `set ${keyName(path)} to ${value}`,
  removeKey: (path) => `delete ${keyName(path)}`,
  nestKey: (path) => `Write ${path} as nested keys`,
};

export const CDK8S_TERMS: Terms = { ...STACK_FILE_TERMS, keyPrefix: "" };

let source = (): Terms => PULUMI_TERMS;

/** The terms of this process's driver. Call it when a message is built, never when a module is loaded. */
export function terms(): Terms {
  return source();
}

/** Sets the terms for all later messages. Returns a function that restores the previous ones. */
export function useTerms(next: () => Terms): () => void {
  const previous = source;
  source = next;
  return () => {
    source = previous;
  };
}

/** Runs a synchronous function with other terms. */
export function withTerms<T>(chosen: Terms, run: () => T): T {
  const restore = useTerms(() => chosen);
  try {
    return run();
  } finally {
    restore();
  }
}

/** A config key as the user types it. */
export function keyName(path: string): string {
  return terms().keyPrefix + path;
}

/** The `path` of a problem as the user types it. The field itself always has `etcd:`, because programs compare it. */
export function pathName(path: string): string {
  return path.startsWith("etcd:") ? keyName(path.slice("etcd:".length)) : path;
}
