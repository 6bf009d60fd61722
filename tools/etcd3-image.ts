import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { hash } from "./cache.ts";
import { repository } from "./cluster/clone.ts";
import { etcd3Image, type Image } from "./images.ts";

/** An image of tests/e2e/applications/client.ts, with this machine's Node and the libraries that it is linked to. */
export function buildEtcd3Image(): Image {
  const outfile = join(repository, "node_modules/.cache/pulumi-etcd-client/main.js");
  const entryPoints = [join(repository, "tests/e2e/applications/client.ts")];
  buildSync({ entryPoints, outfile, bundle: true, platform: "node" });
  const libraries = execFileSync("ldd", [process.execPath], { encoding: "utf8" }).match(/\/\S+/g) ?? [];
  // etcd3 reads these from the folder next to that of its code.
  const protos = join(repository, "node_modules/etcd3/proto");
  return {
    name: etcd3Image,
    key: hash(process.version, readFileSync(outfile), readFileSync(import.meta.filename)),
    binaries: {
      "client/node": process.execPath,
      "client/lib/main.js": outfile,
      ...Object.fromEntries(libraries.map((path) => [path, path])),
      ...Object.fromEntries(readdirSync(protos).map((name) => [`client/proto/${name}`, join(protos, name)])),
    },
    config: { Entrypoint: ["/client/node", "/client/lib/main.js"] },
  };
}
