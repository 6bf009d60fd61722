import { existsSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { type KubeObject, PROMETHEUS_RULE } from "../manifests";

/** The objects as they must be written to `folder`. In a Helm chart, Helm would evaluate the templates of our alerts. */
export function forFolder(objects: KubeObject[], folder: string): KubeObject[] {
  const path = resolve(folder);
  const isChart = basename(path) === "templates" && existsSync(join(dirname(path), "Chart.yaml"));
  return isChart
    ? objects.map((each) => (each.kind === PROMETHEUS_RULE.kind ? withEscapedAlerts(each) : each))
    : objects;
}

/** Backticks, because YAML may put the text in either kind of quotes. */
function withEscapedAlerts(rule: KubeObject): KubeObject {
  const escaped = (_key: string, value: unknown): unknown =>
    typeof value === "string" ? value.replaceAll("{{", "{{`{{`}}") : value;
  return { ...rule, spec: JSON.parse(JSON.stringify(rule.spec, escaped)) };
}
