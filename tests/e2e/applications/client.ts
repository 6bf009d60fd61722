/** etcd3 with its default options, which reads its files once. It writes all the time, and opens port 8080 after the first write. */
import { readFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Etcd3 } from "etcd3";

const { ETCD_ENDPOINTS = "", ETCD_CREDENTIALS = "", PREFIX = "orders/", NEVER_READY } = process.env;

function connect(): Etcd3 {
  const hosts = ETCD_ENDPOINTS.split(",");
  if (ETCD_ENDPOINTS.startsWith("http:")) return new Etcd3({ hosts });
  const read = (name: string): Buffer => readFileSync(join(ETCD_CREDENTIALS, name));
  const credentials = { rootCertificate: read("ca.crt"), certChain: read("tls.crt"), privateKey: read("tls.key") };
  return new Etcd3({ hosts, credentials });
}

async function write(client: Etcd3): Promise<never> {
  const readiness = createServer((socket) => socket.destroy());
  for (; ; await sleep(200)) {
    try {
      await client
        .put(`${PREFIX}${new Date().toISOString()}`)
        .value("")
        .options({ deadline: Date.now() + 1000 });
      if (!readiness.listening) readiness.listen(8080);
    } catch (error) {
      console.error(new Date(), (error as Error).message);
    }
  }
}

process.once("SIGTERM", () => process.exit());
if (NEVER_READY) setInterval(() => console.error("not ready"), 10_000);
else void write(connect());
