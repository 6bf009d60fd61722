// The driver for Node, as ../drivers.ts describes it.
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "./guide.mjs";

const { ONLY_WATCH, LEASE_SECONDS = 10 } = process.env;
const client = connect(...process.argv.slice(2));
if (!ONLY_WATCH) await client.lock("/orders/held/node").ttl(Number(LEASE_SECONDS)).acquire();
for (const key of ["/orders/busy", "/orders/quiet"]) {
  const watcher = await client.watch().key(key).create();
  watcher.on("put", ({ version }) => console.log(key, version));
  watcher.on("error", ({ message }) => console.log("lost", message));
}
for (; !ONLY_WATCH; await sleep(200)) {
  try {
    await client.put("/orders/busy").options({ deadline: Date.now() + 1000 });
    console.log("wrote");
  } catch ({ message }) {
    console.log("failed", message);
  }
}
