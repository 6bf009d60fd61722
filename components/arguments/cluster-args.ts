import * as pulumi from "@pulumi/pulumi";
import {
  type EtcdSpec,
  NOT_KNOWN,
  type ParsedConfig,
  parseSpec,
  secretValueRule,
  withoutUndefined,
} from "../../config";
import type { KubeObject } from "../../manifests";
import { type LastSpec, withFixedValues } from "./fixed-values";
import { isDeferred, mapInput } from "./inputs";
import { withinLimits } from "./limits";
import { type PartialSpec, partialSpecOf, withUnknownFields } from "./partial-spec";
import { filledIn } from "./placeholder";
import { type Args, decidingTls, type Reader, readArgs } from "./read-args";
import type { Variant } from "./sample-values";
import { commonPart, withLastValues } from "./variants";

/** Adds a check to the object. It is not applied in a preview that cannot plan the update. */
export type Guard = (object: KubeObject, spec: EtcdSpec) => KubeObject;

/** The keys that the values of `from` depend on: they determine object names and the names in certificates. */
const IN_NAMES = ["tls", "clusterDomain", "workload"];

/** The validated arguments of a cluster. */
export class ClusterArgs {
  /** The spec for the providers. A preview assumes that unknown values which do not affect the members are unchanged. */
  readonly spec: pulumi.Input<EtcdSpec>;
  /** If a preview has assumed such values: the spec with `NOT_KNOWN` in place of each one. */
  readonly withUnknownsMarked: pulumi.Output<EtcdSpec | undefined> | undefined;

  private constructor(
    /**
     * The spec as a plain value, with placeholders for Outputs. The fields that decide which resources exist always
     * have their real values.
     */
    readonly withPlaceholders: EtcdSpec,
    private readonly resolved: pulumi.Input<EtcdSpec>,
    readonly protect: boolean,
    readonly adopt: string | undefined,
    /** Whether the program itself may create prerequisites of the cluster. See `ReadArgs`. */
    readonly awaits: true | undefined,
    /** The known part of the spec. Only set in a preview whose arguments contain Outputs. */
    private readonly knownPart: pulumi.Output<PartialSpec | undefined> | undefined,
    private readonly last: () => Promise<LastSpec>,
  ) {
    const planned = async (found: PartialSpec | undefined): Promise<pulumi.Input<EtcdSpec>> =>
      found?.other ? withLastValues(found.spec, found.other.spec, await last()) : resolved;
    this.spec = knownPart
      ? (knownPart.apply((found) => pulumi.output(planned(found))) as pulumi.Output<EtcdSpec>)
      : resolved;
    this.withUnknownsMarked = knownPart?.apply((found) => found?.other && commonPart(found.spec, found.other.spec));
  }

  /** Validates the arguments with `readArgs`. `component` and `opts` are its name and options; `last` reads the state. */
  static read(
    component: string,
    args: Args,
    opts: pulumi.ComponentResourceOptions | undefined,
    warn: Reader<ParsedConfig>["warn"],
    last: () => Promise<LastSpec> = async () => ({}),
  ): ClusterArgs {
    const current = withoutUndefined(args, isDeferred);
    // If the namespace comes from another resource, that resource creates it.
    const whole = isDeferred(args.namespace) ? { createNamespace: false, ...current } : current;
    const reader = { component, parse: parseSpec, decidingOnly, secretRule: secretValueRule(), warn };
    const { withPlaceholders, resolved, awaits } = readArgs(whole, opts, reader);
    const parsed = mapInput(resolved, ({ spec }) => spec);
    const spec = withinLimits(component, parsed, last, withPlaceholders.adopt !== undefined);
    const assume = async (found: Args): Promise<Args> => withFixedValues(found, await last(), component);
    const knownPart =
      isDeferred(resolved) && pulumi.runtime.isDryRun() ? partialSpecOf(whole, decidingOnly(whole), assume) : undefined;
    return new ClusterArgs(
      withPlaceholders.spec,
      spec,
      withPlaceholders.protect,
      withPlaceholders.adopt,
      awaits,
      knownPart,
      last,
    );
  }

  /** Returns a copy with a changed spec, which must declare the same resources. */
  withSpec(args: object, change: (args: object, spec: pulumi.Input<EtcdSpec>) => pulumi.Output<EtcdSpec>): ClusterArgs {
    const changed = (variant: Variant): object => ({ ...variant, spec: change(variant.args, variant.spec) });
    const knownPart = this.knownPart?.apply((found): unknown =>
      found?.lacks.length === 0
        ? pulumi.output({ ...changed(found), other: found.other && changed(found.other) })
        : found,
    ) as typeof this.knownPart;
    return new ClusterArgs(
      this.withPlaceholders,
      change(args, this.resolved),
      this.protect,
      this.adopt,
      this.awaits,
      knownPart,
      this.last,
    );
  }

  /** Renders an object. Its fields are Outputs if the spec is one. */
  object(render: (spec: EtcdSpec) => KubeObject, guard: Guard = (object) => object): KubeObject {
    const outline = render(this.withPlaceholders);
    if (!isDeferred(this.resolved)) return guard(outline, this.withPlaceholders);
    const { apiVersion, kind, ...fields } = outline;
    const resolved = this.withPreviewFallback(
      mapInput(this.resolved, (spec) => guard(render(spec), spec)),
      ({ spec, other, lacks }) => {
        if (!other) return this.withUnknowns(lacks.length > 0 ? withUnknownFields(render(spec)) : render(spec));
        return mapInput(this.spec, (planned) =>
          this.withUnknowns(commonPart(guard(render(spec), planned), guard(render(other.spec), planned))),
        );
      },
    ) as pulumi.Output<KubeObject>;
    // Avoid `mapInput`: it unwraps nested Outputs, so one unknown value would make the whole object unknown.
    const opened = Object.keys(fields).map((key) => [key, resolved.apply((object) => object[key])]);
    return { apiVersion, kind, ...Object.fromEntries(opened) } as KubeObject;
  }

  /** Derives a value from the spec. */
  from<T>(map: (spec: EtcdSpec) => T): pulumi.Input<T> {
    const resolved = mapInput(this.resolved, map);
    return this.withPreviewFallback(resolved, ({ spec, other, lacks }) => {
      if (lacks.some((key) => IN_NAMES.includes(key))) return resolved;
      return this.withUnknowns(other ? commonPart(map(spec), map(other.spec)) : map(spec));
    });
  }

  /** Like `from`, for the cluster's URLs, which also depend on `service` and `settings`. */
  urls(of: (spec: EtcdSpec) => string[]): pulumi.Input<string[]> {
    const resolved = mapInput(this.resolved, of);
    return this.withPreviewFallback(resolved, ({ lacks }) =>
      lacks.includes("service") || lacks.includes("settings") ? resolved : this.from(of),
    );
  }

  /** Known in a preview even if everything else is unknown, unless the cluster is new. */
  get namespace(): pulumi.Input<string> {
    return this.withPreviewFallback(
      mapInput(this.resolved, ({ namespace }) => namespace),
      ({ spec }) => spec.namespace,
    );
  }

  /** Returns `resolved`, unless a preview knows only a part of the spec. Then the value is derived from that part. */
  private withPreviewFallback<T>(
    resolved: pulumi.Input<T>,
    derive: (knownPart: PartialSpec) => unknown,
  ): pulumi.Input<T> {
    return this.knownPart?.apply((knownPart) => (knownPart ? derive(knownPart) : resolved) as T) ?? resolved;
  }

  /** Turns `NOT_KNOWN` into an unknown Output. */
  private withUnknowns(value: unknown): unknown {
    return filledIn(
      value,
      NOT_KNOWN,
      pulumi.output(this.resolved).apply(() => ""),
    );
  }
}

function decidingMonitoring({ podMonitor, rules }: Args): Args {
  return { ...(podMonitor !== undefined && { podMonitor: {} }), ...(rules !== undefined && { rules: {} }) };
}

function decidingBackup({ volume, s3, remote }: Args): Args {
  const { claim } = (volume ?? {}) as Args;
  return {
    schedule: "@daily",
    ...(claim !== undefined && { volume: { claim } }),
    ...(s3 != null && { s3: { bucket: "bucket" } }),
    ...(remote != null && { remote: { path: "remote:", secretName: "secret" } }),
  };
}

function decidingAuth({ enabled, users }: Args): Args {
  return { secretName: "secret", enabled, ...(users != null && { users: [] }) };
}

function decidingOnly(args: Args): Args {
  const { name, replicas, workload, createNamespace, protect, adopt, namespace } = args;
  const { service, networkPolicy, monitoring, backup, auth } = args;
  const kind = typeof workload === "object" && workload !== null ? (workload as Args).kind : workload;
  const plain = isDeferred(namespace) ? "namespace" : namespace;
  return {
    ...{ name, replicas, createNamespace, protect, adopt, namespace: plain },
    ...(kind !== undefined && { workload: { kind } }),
    ...(service != null && {
      service: { perMember: (service as Args).perMember, stablePeers: (service as Args).stablePeers },
    }),
    ...(networkPolicy != null && { networkPolicy: { egress: (networkPolicy as Args).egress && {} } }),
    ...(monitoring != null && { monitoring: decidingMonitoring(monitoring as Args) }),
    ...(backup != null && { backup: decidingBackup(backup as Args) }),
    ...(auth != null && { auth: decidingAuth(auth as Args) }),
    ...decidingTls(args),
  };
}
