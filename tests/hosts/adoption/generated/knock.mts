import { readFileSync } from "node:fs";
import { connect as http2 } from "node:http2";
import { connect as tcp } from "node:net";
import { checkServerIdentity, type TLSSocket, connect as tls } from "node:tls";

/*
 * A program that tries each `Knock` of its argument, and prints the results. Unlike etcdctl, it reports a refusal at once. It is a
 * process of its own so that it can run in a machine's network.
 */

export interface Knock {
  address: string;
  port: number;
  /** Absent: it only looks whether the port is open. */
  call?: "Range" | "Put";
  /** The name that the server must prove, and paths of files. Absent: plaintext. */
  tls?: { name: string; ca: string; cert?: string; key?: string };
}

/** A gRPC message with the key `k`, which suits both calls. */
const REQUEST = Buffer.from([0, 0, 0, 0, 3, 0x0a, 1, 0x6b]);

function open({ address: host, port, tls: files }: Knock) {
  if (!files) return tcp({ host, port });
  return tls({
    host,
    port,
    ca: readFileSync(files.ca),
    cert: files.cert && readFileSync(files.cert),
    key: files.key && readFileSync(files.key),
    ALPNProtocols: ["h2"],
    // As Go does, it trusts an intermediate without its root.
    allowPartialTrustChain: true,
    rejectUnauthorized: false,
    checkServerIdentity: (_, certificate) => checkServerIdentity(files.name, certificate),
  });
}

function attempt(knock: Knock): Promise<string> {
  return new Promise((resolve) => {
    setTimeout(() => resolve("no answer"), 20_000);
    const socket = open(knock);
    const fail = () => resolve(knock.call ? "refused" : "closed");
    socket.on("error", fail);
    socket.on(knock.tls ? "secureConnect" : "connect", () => {
      if (!knock.call) return resolve("open");
      const distrust = (socket as TLSSocket).authorizationError;
      const admitted = distrust ? `admitted, but it distrusts the server (${distrust})` : "admitted";
      const answer = ({ "grpc-status": status }: Record<string, unknown>) => {
        if (status !== undefined) resolve(status === "0" ? admitted : `gRPC status ${status}`);
      };
      const path = `/etcdserverpb.KV/${knock.call}`;
      http2(`${knock.tls ? "https" : "http"}://${knock.address}:${knock.port}`, { createConnection: () => socket })
        .on("error", fail)
        .request({ ":method": "POST", ":path": path, "content-type": "application/grpc", te: "trailers" })
        .on("response", answer)
        .on("trailers", answer)
        .on("error", fail)
        .on("close", fail)
        .resume()
        .end(REQUEST);
    });
  });
}

const results = await Promise.all((JSON.parse(process.argv[2]!) as Knock[]).map(attempt));
process.stdout.write(JSON.stringify(results), () => process.exit());
