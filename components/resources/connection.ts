import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { runError } from "../arguments/run-error";
import type { Connection } from "../providers";

/**
 * Arguments of a provider of `@pulumi/kubernetes`. The provider has them as properties that its class does not declare.
 */
const PROPERTIES = ["kubeconfig", "context", "cluster", "renderYamlToDirectory"] as const;
type ProviderProperties = Partial<Record<(typeof PROPERTIES)[number], pulumi.Output<string>>>;

/**
 * The Kubernetes cluster of a component's explicit provider, for this package's dynamic resources; undefined without an
 * explicit provider. The provider may be an option of the component or of a parent.
 *
 * The result is a Pulumi secret, because a kubeconfig may contain credentials.
 */
export function connectionOf(component: pulumi.ComponentResource, name: string): pulumi.Output<Connection> | undefined {
  const provider = component.getProvider("kubernetes:core/v1:Namespace");
  if (!provider) return undefined;
  const properties = provider as unknown as ProviderProperties;
  const { metadata } = k8s.core.v1.Namespace.get(`${name}-kube-system`, "kube-system", { parent: component, provider });
  const given = Promise.all(PROPERTIES.map((key) => knownOf(properties[key])));
  const connection = pulumi.all([metadata.uid, given]).apply(([kubeSystem, [kubeconfig, context, cluster, folder]]) => {
    if (folder?.value) throw runError(RENDERS);
    return {
      kubeSystem,
      kubeconfig: kubeconfig?.value || undefined,
      context: context?.value || undefined,
      cluster: cluster?.value || undefined,
      guessed: [kubeconfig, context, cluster].some((each) => each?.known === false) || undefined,
    };
  });
  return pulumi.secret(connection);
}

/** In a preview an absent property looks like an unknown one. */
async function knownOf(output: pulumi.Output<string> | undefined): Promise<{ known: boolean; value?: string }> {
  if (!output) return { known: true };
  const known = await (output as unknown as { isKnown: Promise<boolean> }).isKnown;
  return known ? { known, value: await new Promise<string>((resolve) => void output.apply(resolve)) } : { known };
}

const RENDERS =
  "provider: must not have renderYamlToDirectory, because the update needs a running Kubernetes cluster. Give the component another provider";
