import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";

// tsc keeps the output of a source that is gone, and Node prefers such a file to a new folder of the same name.
const outputs: string[] = existsSync("dist") ? readdirSync("dist", { recursive: true, encoding: "utf8" }) : [];
for (const file of outputs) {
  const source = file.replace(/\.(c?js|d\.ts|txt)(\.map|\.cache)?$/, ".ts");
  if (source !== file && !existsSync(source)) rmSync(join("dist", file));
}
