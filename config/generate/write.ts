import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { jsonSchema } from "../input";
import { clusterArgsTypes, hostArgsTypes, issuerArgsTypes } from "./args";
import { bugsPage } from "./bugs-page";
import { hostsKeysTable, keysTable } from "./keys";

/** Writes the files generated from the config schema: `make schema`. */
function main(repository: string | undefined): void {
  if (!repository) throw new Error("usage: write REPOSITORY");
  const write = (file: string, text: string) => writeFileSync(join(repository, file), text);
  write("config/schema.json", `${JSON.stringify(jsonSchema(), undefined, 2)}\n`);
  write("docs/reference/keys.md", keysTable());
  write("docs/reference/hosts-keys.md", hostsKeysTable());
  write("docs/reference/etcd-bugs.md", bugsPage());
  write("components/arguments/args.ts", clusterArgsTypes());
  write("components/arguments/hosts-args.ts", hostArgsTypes());
  write("components/arguments/issuer-args.ts", issuerArgsTypes());
}

main(process.argv[2]);
