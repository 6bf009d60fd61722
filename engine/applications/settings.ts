import type { core } from "@pulumi/kubernetes/types/output";
import { ANY_NUMBER, type Settings } from "./endpoints";
import { type PodSpec, type References, referencesOf } from "./references";

type Container = core.v1.Container;
type Values = Record<string, string>;

export interface ApplicationContext {
  namespace: string;
  /** The data of the pod's ConfigMaps, by name. */
  configMaps: Map<string, Values>;
  /** The environment variables that Kubernetes gives every container. */
  inherited: Values;
  areOurs(references: References): boolean;
}

/** Matches variables in Kubernetes and shell syntax, and ranges such as `{0..2}`. */
const VARIABLE = /\$\((\w+)\)|\$\{(\w+)(?::?-([^}]*))?\}|\$(\w+)|\{\d[\d.,]*\}/g;

/** Stands in for a value from a Secret. It is not empty, because such a variable may hold a certificate. */
const IN_SECRET = "unseen";

/** The configuration of each container in a pod, except for what is in Secrets or in its image. */
export function settingsOf(pod: PodSpec, surroundings: ApplicationContext): Settings[] {
  const { containers = [], initContainers = [], volumes = [] } = pod;
  const all = [...initContainers, ...containers];
  const referencesFor = (container: Container): References => {
    const isMounted = ({ name }: core.v1.Volume): boolean =>
      (container.volumeMounts ?? []).some((each) => each.name === name);
    return referencesOf({ containers: [container], volumes: volumes.filter(isMounted) });
  };
  // If only an init container reads our files, assume that it copies them for the other containers.
  const areHandedOn =
    surroundings.areOurs(referencesOf(pod)) && !containers.map(referencesFor).some(surroundings.areOurs);
  return all.map((container) => {
    const { command = [], args = [] } = container;
    const own = variablesOf(container, surroundings);
    const values = { ...surroundings.inherited, ...own };
    const lines = Object.entries(own).flatMap(([name, value]) => (/^no_proxy$/i.test(name) ? [] : `${name}=${value}`));
    const files = referencesFor({ volumeMounts: container.volumeMounts } as Container).configMaps.flatMap((name) =>
      Object.values(surroundings.configMaps.get(name) ?? {}),
    );
    const commandLine = expand([...command, ...args].join(" "), values);
    return {
      texts: [[commandLine, ...lines].join("\n"), ...files.map((file) => expand(withoutComments(file), values))],
      readsOurFiles: areHandedOn || surroundings.areOurs(referencesFor(container)),
    };
  });
}

function variablesOf(
  { envFrom = [], env = [] }: Container,
  { namespace, configMaps, inherited }: ApplicationContext,
): Values {
  const values: Values = {};
  for (const { configMapRef, prefix = "" } of envFrom)
    for (const [key, value] of Object.entries(configMaps.get(configMapRef?.name) ?? {})) values[prefix + key] = value;
  for (const { name, value = "", valueFrom } of env) {
    const ref = valueFrom?.configMapKeyRef;
    if (!valueFrom) values[name] = expand(value, { ...inherited, ...values });
    else if (valueFrom.fieldRef?.fieldPath === "metadata.namespace") values[name] = namespace;
    else if (valueFrom.secretKeyRef) values[name] = IN_SECRET;
    else values[name] = configMaps.get(ref?.name)?.[ref?.key] ?? ANY_NUMBER;
  }
  return values;
}

function expand(text: string, values: Values): string {
  return text.replace(VARIABLE, (_, inRound?: string, inCurly?: string, fallback?: string, bare?: string) => {
    const name = inRound ?? inCurly ?? bare ?? "";
    return (Object.hasOwn(values, name) ? values[name] : fallback) ?? ANY_NUMBER;
  });
}

function withoutComments(file: string): string {
  return file.replace(/^[ \t]*(#|\/\/).*$/gm, "");
}
