import type { core } from "@pulumi/kubernetes/types/input";
import * as pulumi from "@pulumi/pulumi";
import {
  applicationAlias,
  certificateOf,
  type EtcdSpec,
  endpointsOf,
  httpEndpointsOf,
  trustBundleName,
} from "../../config";
import { TRUST_BUNDLE_KEY } from "../../manifests";
import type { ClusterArgs } from "../arguments/cluster-args";
import { mapInput } from "../arguments/inputs";
import { warningText } from "../arguments/key-prefix";
import { readingArgsOf } from "../arguments/run-error";
import { inBase64 } from "../certificates/client-files";
import type { EtcdClient, EtcdClientFiles, EtcdClientOptions } from "../certificates/client-types";
import { ClientFiles } from "../resources/client-files";
import { dependingOn } from "../resources/depending-on";
import type { ChildContext } from "../resources/dynamic";
import { assertAccess, assertCertificate, plaintextWarning, readClientOptions } from "./client-checks";
import type { AsApplied } from "./left-out";

/** Implements `EtcdCluster.client()`. */
export class Clients {
  readonly #files = new Map<string, EtcdClientFiles>();

  /** `ready`: the resources that must finish before an application can connect and log in. */
  constructor(
    private readonly place: ChildContext,
    private readonly cluster: ClusterArgs,
    private readonly caBundle: pulumi.Output<string | undefined>,
    private readonly ready: pulumi.Resource[],
    private readonly applied: AsApplied,
  ) {}

  of(application: string, options: EtcdClientOptions = {}): EtcdClient {
    const { name, mountPath, plaintext } = readingArgsOf(this.place.name, () =>
      readClientOptions(application, options),
    );
    if (plaintext) mapInput(this.cluster.spec, (spec) => this.warnOfPlaintext(spec, application));
    const volumeOf = (spec: EtcdSpec): core.v1.Volume => {
      // Omit an empty `sources`, although Pulumi's type requires it: Kubernetes returns an empty list as null, which
      // every preview would show as a change.
      const files = spec.tls && !plaintext ? { sources: sourcesOf(spec, application) } : {};
      // The volume stays `projected` without TLS. Pulumi would drop an empty object, so set Kubernetes' default mode.
      return { name, projected: { defaultMode: 0o644, ...files } as core.v1.ProjectedVolumeSource };
    };
    const source = this.cluster.from((spec) => {
      readingArgsOf(this.place.name, () => assertAccess(spec, application, plaintext));
      return volumeOf(spec);
    });
    const volume = dependingOn(this.applied(source, volumeOf), this.ready);
    const urlsOf = (of: typeof endpointsOf): pulumi.Output<string[]> =>
      dependingOn(this.applied(this.cluster.urls(of), of), this.ready).apply((urls) =>
        plaintext ? urls.map((url) => url.replace("https:", "http:")) : urls,
      );
    return {
      endpoints: urlsOf(endpointsOf),
      httpEndpoints: urlsOf(httpEndpointsOf),
      volume,
      volumeMount: { name, mountPath, readOnly: true },
      files: () => this.filesOf(application),
      secretData: () => inBase64(this.filesOf(application)),
    };
  }

  /** The aliases of the applications whose `files()` the program has requested so far; undefined if there are none. */
  get copied(): string[] | undefined {
    return this.#files.size > 0 ? [...this.#files.keys()].map(applicationAlias) : undefined;
  }

  private warnOfPlaintext(spec: EtcdSpec, application: string): void {
    const problem = plaintextWarning(spec, application);
    if (problem) void pulumi.log.warn(warningText(problem), this.place.parent);
  }

  private filesOf(application: string): EtcdClientFiles {
    const files = this.#files.get(application) ?? this.declareFiles(application);
    this.#files.set(application, files);
    return { ...files };
  }

  private declareFiles(application: string): EtcdClientFiles {
    const { name, parent, connection } = this.place;
    readingArgsOf(name, () => assertCertificate(this.cluster.withPlaceholders, application));
    const alias = applicationAlias(application);
    const opts = { parent, connection, dependsOn: this.ready };
    const { certificate, key } = new ClientFiles(`${name}-${alias}`, { spec: this.cluster.spec, alias }, opts);
    return { "ca.crt": pulumi.secret(this.caBundle as pulumi.Output<string>), "tls.crt": certificate, "tls.key": key };
  }
}

/**
 * Projects all files into one volume, so that they change together. `ca.crt` comes from the trust bundle, because the
 * Secret's own copy lacks one of the CAs during a CA rotation.
 */
function sourcesOf(spec: EtcdSpec, application: string): core.v1.VolumeProjection[] {
  const items = (...keys: string[]): core.v1.KeyToPath[] => keys.map((key) => ({ key, path: key }));
  const leaf = certificateOf(spec.tls, applicationAlias(application));
  const own = leaf ? [{ secret: { name: leaf.secretName, items: items("tls.crt", "tls.key") } }] : [];
  return [{ configMap: { name: trustBundleName(spec), items: items(TRUST_BUNDLE_KEY) } }, ...own];
}
