import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { keyPrefix } from "../arguments/key-prefix";
import { afterOrigins } from "../arguments/origins";
import { runError } from "../arguments/run-error";
import type { Connection, ExistingObjects } from "../providers";
import { toWire, wireName } from "../state/wire";
import { noteFailedWrites } from "./admitted";
import { ifPresent } from "./known";
import { loader, type ProviderName } from "./loader";

/** Outputs that stay secrets even if a provider returns them as plain values. */
const SECRETS = ["connection", "key"].map(wireName);

/**
 * A dynamic resource of this package, of type `pulumi-nodejs:dynamic/etcd:<Type>`. Its provider gets the resource's own
 * URN, to report progress, and the Kubernetes cluster of an explicit provider.
 */
export class EtcdDynamicResource extends pulumi.CustomResource {
  constructor(
    provider: ProviderName,
    type: string,
    name: string,
    props: pulumi.Inputs,
    { connection, ...opts }: DynamicOptions,
  ) {
    const token = `pulumi-nodejs:dynamic/etcd:${type}`;
    const resourceUrn = pulumi.createUrn(name, token, opts.parent);
    const dryRun = pulumi.runtime.isDryRun();
    const prefix = keyPrefix();
    const common = { resourceUrn: withoutDependencies(resourceUrn), dryRun, connection };
    const inputs = toWire({ ...props, ...common, ...(prefix && { keyPrefix: prefix }) });
    const additionalSecretOutputs = [...(opts.additionalSecretOutputs ?? []), ...SECRETS];
    super(token, name, { ...inputs, __provider: loader(provider) }, { ...afterOrigins(opts), additionalSecretOutputs });
  }

  /** An output by its name without the prefix for hidden fields. */
  protected output<T>(field: string): pulumi.Output<T> {
    return (this as unknown as Record<string, pulumi.Output<T>>)[wireName(field)]!;
  }
}

/** The first resource of a component. */
export class FirstResource extends EtcdDynamicResource {
  private cleared: Promise<ExistingObjects> | undefined;

  /** The objects to import. Fails the program if Pulumi must not plan the component's objects. */
  get existing(): Promise<ExistingObjects> {
    this.cleared ??= this.clear();
    return this.cleared;
  }

  private async clear(): Promise<ExistingObjects> {
    const found = ifPresent(this.output<string>("stop"));
    pending.add(found);
    const stop = await found.finally(() => pending.delete(found));
    if (!stop) {
      noteFailedWrites(await ifPresent(this.output<string[]>("failedWrites")));
      return (await ifPresent(this.output<ExistingObjects>("existing"))) ?? {};
    }
    // Let the other components record their findings first, or each would stop a separate update. The timeout is for
    // components that depend on this one, which never get that far.
    await Promise.race([Promise.allSettled(pending), sleep(RECORDING_MS)]);
    throw runError(await this.explain(stop));
  }

  protected async explain(stop: string): Promise<string> {
    return stop;
  }
}

/** The pending `stop` outputs of first resources whose findings are not in the state yet. */
const pending = new Set<Promise<unknown>>();
const RECORDING_MS = 5000;

export interface DynamicOptions extends pulumi.CustomResourceOptions {
  /** See `connectionOf`. */
  connection?: pulumi.Input<Connection> | undefined;
}

/**
 * The value without its dependencies. Otherwise the resource would depend on its parent, and so on all children of the
 * parent, including itself.
 */
function withoutDependencies(output: pulumi.Output<string>): Promise<string> {
  return new Promise((resolve) => output.apply(resolve));
}
