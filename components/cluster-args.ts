import type * as pulumi from "@pulumi/pulumi";
import { type EtcdSpec, IN_KUBERNETES, type ParsedConfig, parseSpec } from "../config";
import type { KubeObject } from "../manifests";
import { isDeferred, mapInput } from "./inputs";
import { type Args, decidingTls, type Reader, readArgs } from "./read-args";

/** Adds a check to the object. It is not applied to an outline with placeholder values. */
export type Guard = (object: KubeObject, spec: EtcdSpec) => KubeObject;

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
  ) {}

  /** Validates as `readArgs`. `component`: its name; `opts`: its options. */
  static read(
    component: string,
    args: Args,
    opts: pulumi.ComponentResourceOptions | undefined,
    warn: Reader<ParsedConfig>["warn"],
  ): ClusterArgs {
    // If the namespace comes from another resource, that resource creates it.
    const whole = isDeferred(args.namespace) ? { createNamespace: false, ...args } : args;
    const reader = { component, parse: parseSpec, decidingOnly, secretRule: IN_KUBERNETES, warn };
    const { shape, real, awaits } = readArgs(whole, opts, reader);
    const spec = mapInput(real, (parsed) => parsed.spec);
    return new ClusterArgs(shape.spec, spec, shape.protect, shape.adopt, awaits);
  }

  /** With a spec that declares the same resources. */
  withSpec(spec: pulumi.Input<EtcdSpec>): ClusterArgs {
    return new ClusterArgs(this.shape, spec, this.protect, this.adopt, this.awaits);
  }

  /** Renders an object. Its fields are Outputs if the spec is one. */
  object(render: (spec: EtcdSpec) => KubeObject, guard: Guard = (object) => object): KubeObject {
    const outline = render(this.shape);
    if (!isDeferred(this.spec)) return guard(outline, this.shape);
    const { apiVersion, kind, ...fields } = outline;
    const real = mapInput(this.spec, (spec) => guard(render(spec), spec)) as pulumi.Output<KubeObject>;
    // Not `mapInput`: it unwraps the Outputs within, and one that a preview does not know would hide the whole object.
    const opened = Object.keys(fields).map((key) => [key, real.apply((object) => object[key])]);
    return { apiVersion, kind, ...Object.fromEntries(opened) } as KubeObject;
  }

  /** Derives a value from the spec. */
  from<T>(map: (spec: EtcdSpec) => T): pulumi.Input<T> {
    return mapInput(this.spec, map);
  }
}

function decidingMonitoring({ podMonitor, rules }: Args): Args {
  return { ...(podMonitor !== undefined && { podMonitor: {} }), ...(rules !== undefined && { rules: {} }) };
}

function decidingBackup({ volume, s3 }: Args): Args {
  const { claim } = (volume ?? {}) as Args;
  return {
    schedule: "@daily",
    ...(claim !== undefined && { volume: { claim } }),
    ...(s3 != null && { s3: { bucket: "bucket" } }),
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
    ...(service != null && { service: { perMember: (service as Args).perMember } }),
    ...(networkPolicy != null && { networkPolicy: {} }),
    ...(monitoring != null && { monitoring: decidingMonitoring(monitoring as Args) }),
    ...(backup != null && { backup: decidingBackup(backup as Args) }),
    ...(auth != null && { auth: decidingAuth(auth as Args) }),
    ...decidingTls(args),
  };
}
