import * as pulumi from "@pulumi/pulumi";
import { runError } from "../arguments/run-error";
import type { Connection, ProviderRef } from "../providers";
import { ifPresent, knownOf } from "./known";

const NAMESPACE = "kubernetes:core/v1:Namespace";

/**
 * Arguments of a provider of `@pulumi/kubernetes`. The provider has them as properties that its class does not declare.
 */
const PROPERTIES = [
  "kubeconfig",
  "context",
  "cluster",
  "renderYamlToDirectory",
  "clusterIdentifier",
  "deleteUnreachable",
] as const;
type ProviderProperties = Partial<Record<(typeof PROPERTIES)[number], pulumi.Output<string>>>;

/**
 * The Kubernetes cluster of a component's explicit provider, for this package's dynamic resources; undefined without an
 * explicit provider. The provider may be an option of the component or of a parent.
 *
 * The result is a Pulumi secret, because a kubeconfig may contain credentials.
 */
export function connectionOf(component: pulumi.ComponentResource, name: string): pulumi.Output<Connection> | undefined {
  const provider = providerOf(component);
  if (!provider) return undefined;
  const properties = provider as unknown as ProviderProperties;
  const { metadata } = new KubeSystem(name, { parent: component, provider });
  const given = Promise.all(PROPERTIES.map((key) => knownOf(properties[key])));
  const connection = pulumi.all([metadata.uid, given]).apply(([kubeSystem, settings]) => {
    const [kubeconfig, context, cluster, folder, identifier, deleteUnreachable] = settings;
    if (folder?.value) throw runError(RENDERS);
    return {
      kubeSystem,
      kubeconfig: kubeconfig?.value || undefined,
      context: context?.value || undefined,
      cluster: cluster?.value || undefined,
      clusterIdentifier: identifier?.value || undefined,
      deleteUnreachable: deleteUnreachable?.value?.toString(),
      guessed: [kubeconfig, context, cluster].some((each) => each?.known === false) || undefined,
    };
  });
  return pulumi.secret(connection);
}

export function providerOf(component: pulumi.Resource): pulumi.ProviderResource | undefined {
  return component.getProvider(NAMESPACE);
}

export async function providerRef(component: pulumi.Resource): Promise<ProviderRef | undefined> {
  const provider = providerOf(component);
  if (!provider) return undefined;
  // Stack and project may be renamed.
  const urn = (await ifPresent(provider.urn))!.split("::").slice(2).join("::");
  return { urn, id: await ifPresent(provider.id) };
}

/** `Namespace.get` passes no inputs. A refresh then fills some in, and reports that as drift. */
class KubeSystem extends pulumi.CustomResource {
  declare readonly metadata: pulumi.Output<{ uid: string }>;

  constructor(name: string, opts: pulumi.CustomResourceOptions) {
    const id = "kube-system";
    super(NAMESPACE, `${name}-${id}`, { apiVersion: "v1", kind: "Namespace", metadata: { name: id } }, { ...opts, id });
  }
}

const RENDERS =
  "provider: must not have renderYamlToDirectory, because the update needs a running Kubernetes cluster. Give the component another provider";
