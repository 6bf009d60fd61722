import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ApiObject, App, Chart, YamlOutputType } from "cdk8s";
import { forFolder } from "../../construct/helm";
import type { MissingObject } from "../../construct/types";
import type { KubeObject } from "../../manifests";

const EXTENSION = ".k8s.yaml";

/** The objects as one YAML stream. Comments stand for objects that are missing. */
export function toYaml(objects: KubeObject[], missing: MissingObject[]): string {
  return missing.map(comment).join("") + appOf(objects).synthYaml();
}

/**
 * Writes one file for each object. A file with only a comment stands for each missing object. Returns the YAML files of
 * earlier runs that nothing has replaced.
 */
export function writeYaml(folder: string, objects: KubeObject[], missing: MissingObject[]): string[] {
  appOf(forFolder(objects, folder), folder).synth();
  for (const object of missing) writeFileSync(join(folder, fileOf(object.kind, object.name)), comment(object));
  const written = [...objects.map(({ kind, metadata }) => fileOf(kind, metadata.name))];
  written.push(...missing.map(({ kind, name }) => fileOf(kind, name)));
  const found = readdirSync(folder).filter((file) => file.endsWith(EXTENSION));
  return found.filter((file) => !written.includes(file)).map((file) => join(folder, file));
}

function appOf(objects: KubeObject[], outdir = "."): App {
  const app = new App({ outdir, outputFileExtension: EXTENSION, yamlOutputType: YamlOutputType.FILE_PER_RESOURCE });
  const chart = new Chart(app, "etcd", { disableResourceNameHashes: true });
  for (const object of objects) new ApiObject(chart, `${object.kind}-${object.metadata.name}`, object);
  return app;
}

/** The name that cdk8s gives the file. */
function fileOf(kind: string, name: string): string {
  return `${kind}.${name}${EXTENSION}`;
}

function comment(missing: MissingObject): string {
  return `# ${describeMissing(missing)}\n`;
}

export function describeMissing({ kind, name, why }: MissingObject): string {
  return `Not included: ${kind} ${name}. It ${why}.`;
}
