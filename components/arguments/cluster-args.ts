import * as pulumi from "@pulumi/pulumi";
import { type EtcdSpec, IN_KUBERNETES, type ParsedConfig, parseSpec, withoutUndefined } from "../../config";
import type { KubeObject } from "../../manifests";
import { type LastSpec, withFixedValues } from "./fixed-values";
import { isDeferred, mapInput } from "./inputs";
import { type PartialSpec, partialSpecOf, withUnknownFields } from "./partial-spec";
import { filledIn, NOT_KNOWN } from "./placeholder";
import { type Args, decidingTls, type Reader, readArgs } from "./read-args";

/** Adds a check to the object. It is not applied to an outline with placeholder values. */
export type Guard = (object: KubeObject, spec: EtcdSpec) => KubeObject;

/** The keys on which the values of `from` depend: the names of objects, and those in certificates. */
const IN_NAMES = ["tls", "clusterDomain", "workload"];

/** The validated arguments of a cluster. */
export class ClusterArgs {
  private constructor(
    /**
     * The spec with placeholders for Outputs. The fields that decide which resources exist always have their real
     * values.
     */
    readonly shape: EtcdSpec,
    readonly spec: pulumi.Input<EtcdSpec>,
    readonly protect: boolean,
    readonly adopt: string | undefined,
    /** See `ReadArgs`. */
    readonly awaits: true | undefined,
    /** Only in a preview with Outputs. */
    private readonly partial: pulumi.Output<PartialSpec | undefined> | undefined,
  ) {}

  /** Validates as `readArgs`. `component`: its name; `opts`: its options; `last` reads the state. */
  static read(
    component: string,
    args: Args,
    opts: pulumi.ComponentResourceOptions | undefined,
    warn: Reader<ParsedConfig>["warn"],
    last: () => Promise<LastSpec> = async () => ({}),
  ): ClusterArgs {
    const present = withoutUndefined(args, isDeferred);
    // If the namespace comes from another resource, that resource creates it.
    const whole = isDeferred(args.namespace) ? { createNamespace: false, ...present } : present;
    const reader = { component, parse: parseSpec, decidingOnly, secretRule: IN_KUBERNETES, warn };
    const { shape, real, awaits } = readArgs(whole, opts, reader);
    const spec = mapInput(real, (parsed) => parsed.spec);
    const assume = async (found: Args): Promise<Args> => withFixedValues(found, await last(), warn);
    const partial =
      isDeferred(real) && pulumi.runtime.isDryRun() ? partialSpecOf(whole, decidingOnly(whole), assume) : undefined;
    return new ClusterArgs(shape.spec, spec, shape.protect, shape.adopt, awaits, partial);
  }

  /** With a spec that declares the same resources. */
  withSpec(args: object, change: (args: object, spec: pulumi.Input<EtcdSpec>) => pulumi.Output<EtcdSpec>): ClusterArgs {
    const changed = (partial: PartialSpec) =>
      change(partial.args, partial.spec).apply((spec) => ({ ...partial, spec }));
    const partial = this.partial?.apply(
      (found) => (found?.lacks.length === 0 ? changed(found) : found) as PartialSpec | undefined,
    );
    return new ClusterArgs(this.shape, change(args, this.spec), this.protect, this.adopt, this.awaits, partial);
  }

  /** Renders an object. Its fields are Outputs if the spec is one. */
  object(render: (spec: EtcdSpec) => KubeObject, guard: Guard = (object) => object): KubeObject {
    const outline = render(this.shape);
    if (!isDeferred(this.spec)) return guard(outline, this.shape);
    const { apiVersion, kind, ...fields } = outline;
    const real = this.withPreviewFallback(
      mapInput(this.spec, (spec) => guard(render(spec), spec)),
      ({ spec, lacks }) => (lacks.length > 0 ? withUnknownFields(render(spec)) : render(spec)),
    ) as pulumi.Output<KubeObject>;
    // Not `mapInput`: it unwraps the Outputs within, and one that a preview does not know would hide the whole object.
    const opened = Object.keys(fields).map((key) => [key, real.apply((object) => object[key])]);
    return { apiVersion, kind, ...Object.fromEntries(opened) } as KubeObject;
  }

  /** Derives a value from the spec. */
  from<T>(map: (spec: EtcdSpec) => T): pulumi.Input<T> {
    const real = mapInput(this.spec, map);
    return this.withPreviewFallback(real, ({ spec, lacks }) =>
      lacks.some((key) => IN_NAMES.includes(key)) ? real : map(spec),
    );
  }

  /** A preview knows it whatever else is unknown, unless the cluster is new. */
  get namespace(): pulumi.Input<string> {
    return this.withPreviewFallback(
      mapInput(this.spec, ({ namespace }) => namespace),
      ({ spec }) => spec.namespace,
    );
  }

  /** Returns `real`, unless a preview knows only a part of the spec. Then the value is derived from that part. */
  private withPreviewFallback<T>(real: pulumi.Input<T>, derive: (partial: PartialSpec) => unknown): pulumi.Input<T> {
    if (!this.partial) return real;
    const unknown = pulumi.output(this.spec).apply(() => "");
    return this.partial.apply((partial) => (partial ? filledIn(derive(partial), NOT_KNOWN, unknown) : real) as T);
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
