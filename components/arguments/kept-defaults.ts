import * as pulumi from "@pulumi/pulumi";
import { DEFAULT_VERSION, type EtcdSpec, parseSpec, withDefaultQuota } from "../../config";
import { isDeferred } from "./inputs";
import { readingArgsOf } from "./run-error";

/** The package's default etcd version, if the arguments set none. A provider overrides it with the stack's default. */
export function offeredVersion({
  version,
  image,
}: {
  version?: unknown;
  image?: unknown;
}): pulumi.Input<string | undefined> {
  const set = [version, image].filter((value) => value != null);
  if (set.length === 0) return DEFAULT_VERSION;
  // An Output may resolve to undefined, for example if it comes from a stack reference.
  return set.every(isDeferred)
    ? pulumi.output({ version, image }).apply((known) => offeredVersion(known) as string | undefined)
    : undefined;
}

/** Defaults that a stack keeps, because changing them would restart its members or change a volume. */
export interface KeptDefaults {
  defaultVersion: pulumi.Output<string | undefined>;
  defaultQuota: pulumi.Output<string | undefined>;
  backupSize: pulumi.Output<string | undefined>;
}

interface Known {
  version?: unknown;
  image?: unknown;
  backup?: { volume?: { size?: string } };
}

/** The spec with the stack's defaults. The arguments are validated again, because flags depend on the version. */
export function withKeptDefaults(
  component: string,
  args: object,
  spec: pulumi.Input<EtcdSpec>,
  kept: KeptDefaults,
): pulumi.Output<EtcdSpec> {
  return pulumi.all([pulumi.output(spec) as pulumi.Output<EtcdSpec>, args]).apply(([offered, given]) => {
    const known: Known = given;
    const { backup } = known;
    const isSized = !(offered.backup?.volume && "size" in offered.backup.volume) || backup?.volume?.size != null;
    // Read only the outputs that are needed, because a preview treats an absent output as unknown.
    const open = pulumi.output({
      version: offeredVersion(known) ? kept.defaultVersion : undefined,
      quota: kept.defaultQuota,
      size: isSized ? undefined : kept.backupSize,
    });
    return open.apply(({ version, quota, size }) => {
      const whole = {
        ...known,
        createNamespace: offered.createNamespace,
        ...(version && { version }),
        ...(size && { backup: { ...backup, volume: { ...backup?.volume, size } } }),
      };
      return readingArgsOf(component, () => withDefaultQuota(parseSpec(whole).spec, quota));
    });
  });
}
