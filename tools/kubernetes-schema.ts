// Writes construct/kubernetes-schema.ts from the local API server. The OpenAPI files in Kubernetes' sources lack the enums.
import { readFileSync, writeFileSync } from "node:fs";
import { kubectl } from "./cluster/kubectl.ts";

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

const get = async (path: string) => JSON.parse(await kubectl("get", "--raw", path));
const shortName = (name: string): string => name.split(".").at(-1)!;

const served = new Map<string, Schema>();
for (const group of ["apps", "networking.k8s.io"]) {
  const { components } = await get(`/openapi/v3/apis/${group}/v1`);
  for (const [name, schema] of Object.entries<Schema>(components.schemas)) served.set(shortName(name), schema);
}

const passedOn = readFileSync("config/schema.json", "utf8").match(/(?<="x-kubernetes-type": ")[^"]+/g)!;
const needed = new Set(passedOn.map(shortName));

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
    enum: schema.enum ?? ENUMS[name],
    required: required?.filter((key) => !OPTIONAL.includes(`${name}.${key}`)),
    properties: properties && Object.fromEntries(fields),
    items: items && reduced(items, name),
    additionalProperties: additionalProperties && reduced(additionalProperties, name),
  };
}

const lines: string[] = [];
for (const name of needed) lines.push(`  ${name}: ${JSON.stringify(reduced(served.get(name)!, name))},`);
const { major, minor } = await get("/version");
writeFileSync(
  "construct/kubernetes-schema.ts",
  `// Written by \`make kubernetes-schema\` from the OpenAPI schema of Kubernetes (Apache-2.0).
export const RELEASE = "${major}.${minor}";
export const TYPES: Record<string, object> = {
${lines.sort().join("\n")}
};
`,
);
