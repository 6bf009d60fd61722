import { mergedMetadata } from "../common-metadata";
import { isDnsLabel } from "../formats";
import { CERT_MANAGER_GROUP, type IssuerInput, schemas } from "../input";
import { issuerName } from "../names";
import { type ConfigProblem, problem, refuse } from "../problems";
import { issuerSettingsProblems } from "../rules";
import type { EtcdSpec, IssuerRef, IssuerSettings, IssuerSpec } from "../types";
import { keySpec, subjectSpec } from "./fields";
import { plainJson } from "./finish";

/** cert-manager's default for `--cluster-resource-namespace`, where it looks for the Secrets of ClusterIssuers. */
export const CLUSTER_RESOURCE_NAMESPACE = "cert-manager";

export interface ParsedIssuer {
  spec: IssuerSpec;
  warnings: ConfigProblem[];
}

/**
 * The spec for the arguments of `EtcdIssuer`. `component`: its name.
 *
 * @throws ConfigError
 */
export function parseIssuer(component: string, raw: Record<string, unknown>): ParsedIssuer {
  const { issuerConfig, readConfig } = schemas();
  const { name = component, kind, ...config } = readConfig(issuerConfig, raw);
  const { namespace = kind === "ClusterIssuer" ? CLUSTER_RESOURCE_NAMESPACE : undefined, ...input } = config;
  const problems = [...issuerSettingsProblems(input, "")];
  if (!isDnsLabel(name)) {
    const rule = `is required, because the component's name ${JSON.stringify(component)} is not a DNS label`;
    problems.push(problem("name", undefined, rule, "Write lower-case letters, digits and `-`, such as `orders`"));
  }
  if (namespace === undefined)
    problems.push(problem("namespace", undefined, "is required for an Issuer", "Write the namespace of its clusters"));
  refuse(problems);
  const commonMetadata = mergedMetadata(config.commonMetadata);
  return {
    spec: plainJson({ name, namespace: namespace!, kind, commonMetadata, ...issuerSettings(input, name) }),
    warnings: [],
  };
}

export function issuerSettings(input: IssuerInput, name: string): IssuerSettings {
  const { generation, duration, issuerRef } = input;
  const suffix = ` CA${generation === 1 ? "" : ` ${generation}`}`;
  return {
    commonName: input.commonName ?? name.slice(0, 64 - suffix.length) + suffix,
    subject: subjectSpec(input.subject),
    privateKey: keySpec(input.privateKey),
    duration,
    generation,
    issuerRef,
  };
}

/** The `name` of the issuer of `tls.issuer`. */
export function ownIssuerName({ name }: Pick<EtcdSpec, "name">): string {
  return `${name}-issuer`;
}

/** The issuer of `tls.issuer`; undefined if the cluster has none. */
export function ownIssuerOf(
  spec: Pick<EtcdSpec, "name" | "namespace" | "tls" | "commonMetadata">,
): IssuerSpec | undefined {
  const { tls, commonMetadata } = spec;
  const settings = tls?.issuer && { ...tls.issuer, ...(commonMetadata && { commonMetadata }) };
  return settings && { name: ownIssuerName(spec), namespace: spec.namespace, kind: "Issuer", ...settings };
}

export function issuerRefOf(issuer: Pick<IssuerSpec, "name" | "kind" | "generation">): IssuerRef {
  return { apiGroup: CERT_MANAGER_GROUP, kind: issuer.kind, name: issuerName(issuer) };
}
