import type * as providers from "../providers";

/** Names of this package's dynamic providers. */
export type ProviderName = keyof typeof providers;

/**
 * The provider code stored in Pulumi's state. It only loads the package's provider at run time, so upgrading the
 * package does not change the state. It has the form of a serialized provider, but saves the tenth of a second per
 * resource that serializing takes.
 *
 * The provider process runs in the project's directory. From there it finds the package as the project itself, in
 * node_modules, or, if the program uses it through another package, where pnpm keeps indirect dependencies.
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
