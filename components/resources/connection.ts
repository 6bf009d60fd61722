import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { runError } from "../arguments/run-error";
import type { Connection, ProviderRef } from "../providers";
import { settingText } from "../state/provider-settings";
import { ifPresent, knownOf } from "./known";
import { NAMESPACE } from "./namespace-origin";

/** Arguments of a `@pulumi/kubernetes` provider. They exist as properties, although its class does not declare them. */
const PROPERTIES = [
  "kubeconfig",
  "context",
  "cluster",
  "renderYamlToDirectory",
  "clusterIdentifier",
  "deleteUnreachable",
] as const;
type ProviderProperties = Partial<Record<(typeof PROPERTIES)[number], pulumi.Output<unknown>>>;

/**
 * The Kubernetes cluster of a component's explicit provider, for this package's dynamic resources; undefined without an
 * explicit provider. The provider may be an option of the component or of a parent.
 *
 * The result is a Pulumi secret, because a kubeconfig may contain credentials.
 */
export function connectionOf(component: pulumi.ComponentResource, name: string): pulumi.Output<Connection> | undefined {
  const provider = providerOf(component);
  if (!provider) {
    const folder = new pulumi.Config("kubernetes").get("renderYamlToDirectory");
    if (folder)
      throw runError(`kubernetes:renderYamlToDirectory = ${JSON.stringify(folder)}: must not be set, ${RENDERS}`);
    return undefined;
  }
  const { metadata } = new KubeSystem(name, { parent: component, provider });
  const connection = pulumi
    .all([metadata.uid, settingsOf(provider)])
    .apply(([kubeSystem, settings]) => ({ kubeSystem, ...settings }));
  return pulumi.secret(connection);
}

async function settingsOf(provider: pulumi.ProviderResource): Promise<Omit<Connection, "kubeSystem">> {
  const properties = await propertiesOf(provider);
  const given = await Promise.all(PROPERTIES.map((key) => knownOf(properties[key])));
  const texts = given.map(({ value }) => settingText(value) || undefined);
  const [kubeconfig, context, cluster, folder, clusterIdentifier, deleteUnreachable] = texts;
  if (folder) throw runError(`provider: must not have renderYamlToDirectory, ${RENDERS}`);
  const guessed = given.slice(0, 3).some(({ known }) => !known) || undefined;
  return { kubeconfig, context, cluster, clusterIdentifier, deleteUnreachable, guessed };
}

/** Inside a multi-language component, a provider is only a reference. The engine has its arguments. */
async function propertiesOf(provider: pulumi.ProviderResource): Promise<ProviderProperties> {
  if (PROPERTIES.some((key) => key in provider)) return provider as ProviderProperties;
  const urn = (await ifPresent(provider.urn))!;
  return new k8s.Provider(urn.split("::").at(-1)!, undefined, { urn }) as ProviderProperties;
}

export function providerOf(component: pulumi.Resource): pulumi.ProviderResource | undefined {
  return component.getProvider(NAMESPACE);
}

export async function providerRef(component: pulumi.Resource): Promise<ProviderRef | undefined> {
  const provider = providerOf(component);
  if (!provider) return undefined;
  // Drop the stack and project from the URN, because they may be renamed.
  const urn = (await ifPresent(provider.urn))!.split("::").slice(2).join("::");
  return { urn, id: await ifPresent(provider.id) };
}

/** Replaces `Namespace.get`, which passes no inputs. A refresh would fill some in, and report that as drift. */
class KubeSystem extends pulumi.CustomResource {
  declare readonly metadata: pulumi.Output<{ uid: string }>;

  constructor(name: string, opts: pulumi.CustomResourceOptions) {
    const id = "kube-system";
    super(NAMESPACE, `${name}-${id}`, { apiVersion: "v1", kind: "Namespace", metadata: { name: id } }, { ...opts, id });
  }
}

const RENDERS = "because the update needs a running Kubernetes cluster. Give the component another provider";
