import * as pulumi from "@pulumi/pulumi";
import { DEFAULT_VERSION, type EtcdSpec, parseSpec } from "../../config";
import { isDeferred } from "./inputs";
import { readingArgsOf } from "./run-error";

/** The package's default, if the arguments leave the version of etcd open. A provider replaces it with the stack's. */
export function offeredVersion({
  version,
  image,
}: {
  version?: unknown;
  image?: unknown;
}): pulumi.Input<string | undefined> {
  const set = [version, image].filter((value) => value != null);
  if (set.length === 0) return DEFAULT_VERSION;
  // An Output may be empty, such as one of a stack reference.
  return set.every(isDeferred)
    ? pulumi.output({ version, image }).apply((known) => offeredVersion(known) as string | undefined)
    : undefined;
}

/** The spec with the stack's default version. The arguments are validated again, because flags depend on it. */
export function atVersion(
  component: string,
  args: object,
  spec: pulumi.Input<EtcdSpec>,
  kept: pulumi.Output<string | undefined>,
): pulumi.Output<EtcdSpec> {
  return pulumi.all([pulumi.output(spec) as pulumi.Output<EtcdSpec>, args]).apply(([offered, known]) =>
    (offeredVersion(known) ? kept : pulumi.output(undefined)).apply((version) => {
      if (version === undefined || version === offered.version) return offered;
      const { createNamespace } = offered;
      return readingArgsOf(component, () => parseSpec({ ...known, createNamespace, version }).spec);
    }),
  );
}
