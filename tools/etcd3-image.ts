import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { hash } from "./cache.ts";
import { repository } from "./cluster/clone.ts";
import { etcd3Image, type Image } from "./images.ts";
import { nodeBinaries } from "./node-image.ts";

/** An image of tests/e2e/applications/client.ts, with this machine's Node and the libraries that it is linked to. */
export function buildEtcd3Image(): Image {
  const outfile = join(repository, "node_modules/.cache/pulumi-etcd-client/main.js");
  const entryPoints = [join(repository, "tests/e2e/applications/client.ts")];
  buildSync({ entryPoints, outfile, bundle: true, platform: "node" });
  // etcd3 reads these from the folder next to that of its code.
  const protos = join(repository, "node_modules/etcd3/proto");
  const node = nodeBinaries("client/node");
  return {
    name: etcd3Image,
    key: hash(process.version, JSON.stringify(node), readFileSync(outfile), readFileSync(import.meta.filename)),
    binaries: {
      ...node,
      "client/lib/main.js": outfile,
      ...Object.fromEntries(readdirSync(protos).map((name) => [`client/proto/${name}`, join(protos, name)])),
    },
    config: { Entrypoint: ["/client/node", "/client/lib/main.js"] },
  };
}
