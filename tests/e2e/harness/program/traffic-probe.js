// Preloaded into Pulumi's Node processes: a line for each request to the API server, and for each connection that does not
// take the place of an aged one.
const { subscribe } = require("node:diagnostics_channel");
const { appendFileSync } = require("node:fs");
const tls = require("node:tls");

const note = (line) => appendFileSync(process.env.PULUMI_ETCD_TRAFFIC, `${line}\n`);

/** The adapters end a connection 20 s after they began to open it, and a starved preview lasts longer than that. */
const AGED_MS = 18_000;
let aged = 0;

const { connect } = tls;
tls.connect = (options, ...others) => {
  const socket = connect(options, ...others);
  // Handshakes with members go over a connection that exists.
  if (options.socket) return socket;
  if (aged > 0) aged -= 1;
  else note("connection");
  const opened = performance.now();
  return socket.once("close", () => {
    if (performance.now() - opened >= AGED_MS) aged += 1;
  });
};

subscribe("http2.client.stream.created", ({ headers }) => {
  if (/^\/(api|version)/.test(headers[":path"])) note(headers[":path"]);
});
