/** Names of this package's dynamic providers. */
export type ProviderName =
  | "identity"
  | "rollout"
  | "trustBundle"
  | "membership"
  | "migration"
  | "authentication"
  | "certificateSecret"
  | "issuerSecret"
  | "leafSecret"
  | "copiedSecret"
  | "clientFiles"
  | "hosts";

/**
 * The provider code in Pulumi's state. It only loads the package's provider at run time, so an upgrade of the package
 * does not change the state. It is the module that Pulumi would make by serializing a provider, which takes a tenth of a
 * second for each resource.
 *
 * The provider process runs in the project's folder. From there it finds the package as the project itself, in node_modules,
 * or where pnpm keeps the dependencies of other packages, if the program uses the component through one of these.
 */
export function loader(name: ProviderName): string {
  return `exports.handler = () => {
  const { dirname, join } = require("node:path");
  const load = require("node:module").createRequire(join(process.cwd(), "package.json"));
  const upwards = (folder) => (dirname(folder) === folder ? [folder] : [folder, ...upwards(dirname(folder))]);
  const paths = upwards(process.cwd()).flatMap((folder) => [folder, join(folder, "node_modules", ".pnpm")]);
  return load(load.resolve("pulumi-etcd/providers", { paths })).${name};
};
`;
}
