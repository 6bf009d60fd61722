import * as pulumi from "@pulumi/pulumi";
import { internalsOf } from "./internals";

/**
 * With `providers: { k8s: provider }`, Pulumi's engine selects by the provider's package, but its SDK by the key. The
 * objects would go to one Kubernetes cluster and the restarts to another, so this also lists it under `kubernetes`.
 */
export function withProvidersByPackage(opts: pulumi.ComponentResourceOptions): pulumi.ComponentResourceOptions {
  const listed = Array.isArray(opts.providers) ? byPackage(opts.providers) : opts.providers;
  const own = byPackage(opts.provider ? [opts.provider] : []);
  const all = { ...internalsOf(opts.parent).__providers, ...listed, ...own };
  const { kubernetes } = byPackage(Object.values(all));
  if (all.kubernetes || !kubernetes) return opts;
  return { ...opts, providers: { ...byPackage(Object.values(listed ?? {})), kubernetes } };
}

function byPackage(providers: pulumi.ProviderResource[]): Record<string, pulumi.ProviderResource> {
  return Object.fromEntries(providers.map((provider) => [packageOf(provider), provider]));
}

/** Undefined for anything but a provider. */
export function packageOf(provider: unknown): string | undefined {
  return pulumi.Resource.isInstance(provider) && !pulumi.Output.isInstance(provider)
    ? /^pulumi:providers:(.+)/.exec(pulumi.resourceType(provider))?.[1]
    : undefined;
}
