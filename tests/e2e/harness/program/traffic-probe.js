// Preloaded into Pulumi's Node processes: a line for each connection and each request to the API server.
const { subscribe } = require("node:diagnostics_channel");
const { appendFileSync } = require("node:fs");
const tls = require("node:tls");

const note = (line) => appendFileSync(process.env.PULUMI_ETCD_TRAFFIC, `${line}\n`);

const { connect } = tls;
tls.connect = (options, ...others) => {
  // Handshakes with members go over a connection that exists.
  if (!options.socket) note("connection");
  return connect(options, ...others);
};

subscribe("http2.client.stream.created", ({ headers }) => {
  if (/^\/(api|version)/.test(headers[":path"])) note(headers[":path"]);
});
