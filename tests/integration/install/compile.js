// Compiles programs with the compiler and the options that Pulumi's SDK takes in this project if it has no tsconfig.json.
const { readFileSync } = require("node:fs");
const { resolve } = require("node:path");

const { tsnodeRequire, typescriptRequire } = require("@pulumi/pulumi/tsutils").typeScriptRequireStrings();
const { version } = require(typescriptRequire);
const modules = version.startsWith("3.")
  ? { module: "commonjs", moduleResolution: "node" }
  : { module: "nodenext", moduleResolution: "nodenext" };
const compilerOptions = { target: "ES2020", ...modules };
const service = require(tsnodeRequire).register({
  compiler: typescriptRequire,
  skipProject: true,
  cache: false,
  compilerOptions,
});
for (const file of process.argv.slice(2)) service.compile(readFileSync(file, "utf8"), resolve(file));
console.log(version);
