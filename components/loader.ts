import type * as pulumi from "@pulumi/pulumi";

/** Names of this package's dynamic providers. */
export type ProviderName =
  | "identity"
  | "rollout"
  | "trustBundle"
  | "membership"
  | "migration"
  | "authentication"
  | "certificateSecret"
  | "leafSecret"
  | "copiedSecret"
  | "hosts";

/**
 * The provider code in Pulumi's state. It only loads the package's provider at run time, so an upgrade of the package
 * does not change the state. Its text must stay the same.
 *
 * The provider process runs in the project's folder. From there it finds the package as the project itself, in node_modules,
 * or where pnpm keeps the dependencies of other packages, if the program uses the component through one of these.
 */
export function loader(name: ProviderName): pulumi.dynamic.ResourceProvider {
  const provider = () => {
    const load = require("node:module").createRequire(`${process.cwd()}/package.json`);
    const folders = process
      .cwd()
      .split("/")
      .map((_, index, all) => all.slice(0, all.length - index).join("/"));
    const paths = folders.flatMap((folder) => [folder, `${folder}/node_modules/.pnpm`]);
    return load(load.resolve("pulumi-etcd/providers", { paths }))[name];
  };
  return {
    configure: async (request) => provider().configure(request),
    check: async (olds, news) => provider().check(olds, news),
    diff: async (id, olds, news) => provider().diff(id, olds, news),
    create: async (inputs) => provider().create(inputs),
    read: async (id, props) => provider().read(id, props),
    update: async (id, olds, news) => provider().update(id, olds, news),
    delete: async (id, props) => provider().delete(id, props),
  };
}
