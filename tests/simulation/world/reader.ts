import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";

export const RULES = parseAllDocuments(
  readFileSync(join(__dirname, "../../../stacks/rbac-preview.yaml"), "utf8"),
).flatMap((document) => document.toJS().rules ?? []);
const grants = (verb, resource) => RULES.some((rule) => rule.verbs.includes(verb) && rule.resources.includes(resource));
const plural = (kind) => `${kind.toLowerCase().replace(/y$/, "ie")}s`;
const READS = ["ping", "release", "serves", "workload", "pods", "configMapData", "issuer"];

/** The ports of the shipped Role. `refused` gets every call that it does not allow. */
export function asReader(ports, refused = []) {
  const allows = (name, [, kind]) =>
    READS.includes(name) || (["get", "list"].includes(name) && grants(name, plural(kind)));
  const limited = (port, isAllowed) =>
    Object.fromEntries(
      Object.keys(port).map((name) => [
        name,
        async (...call) => {
          if (isAllowed(name, call)) return port[name](...call);
          refused.push(`${name} ${call[1]}`);
          throw new Error(`the Role does not allow ${refused.at(-1)}`);
        },
      ]),
    );
  const missingPermissions = async (rights) => rights.filter(({ verb, resource }) => !grants(verb, resource));
  return {
    ...ports,
    kube: { ...limited(ports.kube, allows), missingPermissions },
    etcd: limited(ports.etcd, () => false),
  };
}
