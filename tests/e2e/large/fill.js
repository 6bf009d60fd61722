// Writes so many bytes to an etcd without TLS, in values of 64 KiB. usage: fill.js URL BYTES
const { randomBytes } = require("node:crypto");
const { Etcd3 } = require("etcd3");

const [hosts, bytes] = process.argv.slice(2);
const client = new Etcd3({ hosts });
const value = randomBytes(64 * 1024);
let next = 0;

async function write() {
  while (next * value.length < Number(bytes)) await client.put(`large/${next++}`).value(value);
}

Promise.all(Array.from({ length: 32 }, write)).then(() => client.close());
