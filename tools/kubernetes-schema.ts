// Writes config/kubernetes/schema.ts from the sources of the Kubernetes release that the tests build.
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

interface Schema {
  $ref?: string;
  allOf?: Schema[];
  type?: string;
  enum?: string[];
  required?: string[];
  properties?: Record<string, Schema>;
  items?: Schema;
  additionalProperties?: Schema;
}

/** OpenAPI calls these required, but the API server accepts objects without them. */
const OPTIONAL = [
  // This one is required, but the config never has it.
  "PodSpec.containers",
  "HTTPHeader.value",
  "ISCSIVolumeSource.lun",
  "PreferredSchedulingTerm.preference",
  "ScaleIOVolumeSource.secretRef",
  "SleepAction.seconds",
  "Sysctl.value",
];

/** The API server enforces these, but OpenAPI has them only in its descriptions. */
const ENUMS: Record<string, string[]> = {
  "Container.restartPolicy": ["Always", "Never", "OnFailure"],
  "ContainerResizePolicy.restartPolicy": ["NotRequired", "RestartContainer"],
  "ContainerResizePolicy.resourceName": ["cpu", "memory"],
  "ContainerRestartRule.action": ["Restart", "RestartAllContainers"],
  "ContainerRestartRuleOnExitCodes.operator": ["In", "NotIn"],
  "LabelSelectorRequirement.operator": ["DoesNotExist", "Exists", "In", "NotIn"],
  "PodCertificateProjection.keyType": ["ECDSAP256", "ECDSAP384", "ECDSAP521", "ED25519", "RSA3072", "RSA4096"],
  "PodSecurityContext.seLinuxChangePolicy": ["MountOption", "Recursive"],
  "VolumeMount.recursiveReadOnly": ["Disabled", "Enabled", "IfPossible"],
};

const download = ["-C", "tools/modules/programs", "mod", "download", "-json", "k8s.io/kubernetes"];
const { Dir: sources, Version: version } = JSON.parse(execFileSync("go", download, { encoding: "utf8" }));
const read = (path: string): string => readFileSync(join(sources, path), "utf8");

// The OpenAPI files lack the enums. The code from which the API server builds its own schema has them.
for (const definition of read("pkg/generated/openapi/zz_generated.openapi.go").split("\nfunc schema_")) {
  const type = /^k8sio_api_(?:core|networking)_v1_(\w+)\(/.exec(definition)?.[1];
  for (const [, field, body] of type ? definition.matchAll(/^\t{5}"(\w+)": \{$(.*?)^\t{5}\},$/gms) : []) {
    const values = /^\t+Enum: +\[\]interface\{\}\{(.*?)\}/m.exec(body!)?.[1];
    if (values) ENUMS[`${type}.${field}`] = JSON.parse(`[${values}]`);
  }
}

const shortName = (name: string): string => name.split(".").at(-1)!;

const served = new Map<string, Schema>();
for (const group of ["apps", "networking.k8s.io"]) {
  const { components } = JSON.parse(read(`api/openapi-spec/v3/apis__${group}__v1_openapi.json`));
  for (const [name, schema] of Object.entries<Schema>(components.schemas)) served.set(shortName(name), schema);
}

const passedOn = readFileSync("config/schema.json", "utf8").match(/(?<="x-kubernetes-type": ")[^"]+/g)!;
const needed = new Set(["PodSpec", ...passedOn.map(shortName)]);

/** Keeps what the validation reads, and adds the types that it refers to to `needed`. */
function reduced(schema: Schema, name: string): Schema {
  const { $ref, type, required, properties, items, additionalProperties } = schema.allOf?.[0] ?? schema;
  if ($ref) {
    needed.add(shortName($ref));
    return { $ref: shortName($ref) };
  }
  const fields = Object.entries(properties ?? {}).map(([key, field]) => [key, reduced(field, `${name}.${key}`)]);
  return {
    // Quantity and IntOrString have two JSON types.
    type: type ?? name,
    enum: items ? undefined : ENUMS[name],
    required: required?.filter((key) => !OPTIONAL.includes(`${name}.${key}`)),
    properties: properties && Object.fromEntries(fields),
    items: items && reduced(items, name),
    additionalProperties: additionalProperties && reduced(additionalProperties, name),
  };
}

const lines: string[] = [];
for (const name of needed) lines.push(`  ${name}: ${JSON.stringify(reduced(served.get(name)!, name))},`);
const [major, minor] = version.slice(1).split(".");
writeFileSync(
  "config/kubernetes/schema.ts",
  `// Written by \`make kubernetes-schema\` from the OpenAPI schema of Kubernetes (Apache-2.0).
export const RELEASE = "${major}.${minor}";
export const TYPES: Record<string, object> = {
${lines.sort().join("\n")}
};
`,
);
