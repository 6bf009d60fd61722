// Writes so many bytes to an etcd, in values of 64 KiB. usage: fill.js URLS BYTES [PREFIX CA CERTIFICATE KEY]
const { randomBytes } = require("node:crypto");
const { readFileSync } = require("node:fs");
const { Etcd3 } = require("etcd3");

const [urls, bytes, prefix = "", ...files] = process.argv.slice(2);
const [rootCertificate, certChain, privateKey] = files.map((file) => readFileSync(file));
const credentials = rootCertificate && { credentials: { rootCertificate, certChain, privateKey } };
// Node refuses an IP address as the server name.
const grpcOptions = /^https:\/\/[\d.]+:/.test(urls) ? { "grpc.ssl_target_name_override": "localhost" } : {};
const client = new Etcd3({ hosts: urls.split(","), grpcOptions, ...credentials });
const value = randomBytes(64 * 1024);
let next = 0;

async function write() {
  while (next * value.length < Number(bytes)) await client.put(`${prefix}large/${next++}`).value(value);
}

Promise.all(Array.from({ length: 32 }, write)).then(() => client.close());
