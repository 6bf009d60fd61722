// Plain JavaScript, because an older Node cannot run the TypeScript in this directory.
const minimum = require("../package.json").engines.node.slice(2);

if (!process.features.typescript) {
  console.error(
    `Building pulumi-etcd needs Node ${minimum} or newer, not ${process.version}; "make build" fetches it.`,
  );
  process.exit(1);
}
