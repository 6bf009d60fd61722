// Uses every part of the package that hands objects from one library to another, and prints the results as JSON.
// Its argument is the package's folder. The libraries that this file loads are those of the project.
const { X509Certificate } = require("node:crypto");
const { once } = require("node:events");
const { connect } = require("node:net");
const grpc = require("@grpc/grpc-js");
const { LogRequest } = require("@pulumi/pulumi/proto/engine_pb");
const { App, Chart } = require("cdk8s");

const folder = process.argv[2];
const own = (path) => require(`${folder}/dist/${path}`);

/** A server on loopback that answers the calls of one method. Resolves to its port. */
function serve(path, credentials, answer) {
  const server = new grpc.Server();
  const same = (bytes) => bytes;
  server.register(path, (call, done) => done(null, answer(call)), same, same, "unary");
  return new Promise((resolve) => server.bindAsync("127.0.0.1:0", credentials, (_, port) => resolve(port)));
}

async function logged() {
  const { promise, resolve } = Promise.withResolvers();
  const port = await serve("/pulumirpc.Engine/Log", grpc.ServerCredentials.createInsecure(), ({ request }) => {
    resolve(LogRequest.deserializeBinary(request).getMessage());
    return Buffer.alloc(0);
  });
  process.argv[2] = `127.0.0.1:${port}`;
  new (own("components/providers/report").EngineReport)("urn").plan(["Plan: 2 rolling restarts"]);
  return promise;
}

async function member(ca, { certificate, key }) {
  const pair = { cert_chain: Buffer.from(certificate), private_key: Buffer.from(key) };
  const secure = grpc.ServerCredentials.createSsl(Buffer.from(ca), [pair], true);
  let token;
  const port = await serve("/etcdserverpb.Maintenance/Status", secure, ({ metadata }) => {
    [token] = metadata.get("token");
    return Buffer.from("\x12\x053.7.0");
  });
  const transport = {
    async connect() {
      const socket = connect(port, "127.0.0.1");
      await once(socket, "connect");
      return socket;
    },
  };
  const user = { name: "root", password: "word" };
  const credentials = { caBundle: ca, certificate, key };
  const address = { pod: "etcd-0", host: "member", scheme: "https", credentials, user };
  const login = { auth: { authenticate: async () => ({ token: "secret" }) } };
  const tokens = new (own("engine/adapters/etcd/tokens").Tokens)();
  const { version } = await new (own("engine/adapters/etcd/client").Channel)(transport, address, port).call({
    name: "Status",
    deadlineMs: 30_000,
    run: (client, deadline) => tokens.use(login, address, deadline, (options) => client.maintenance.status(options)),
  });
  return { version, token };
}

function objects() {
  const chart = new Chart(new App(), "shop");
  const lock = `${__dirname}/${process.pid}.lock.json`;
  new (own("construct").EtcdCluster)(chart, "etcd", { lock, new: true, namespace: "shop", tls: { issuer: {} } });
  // Every lock file has another ID.
  return JSON.parse(JSON.stringify(chart.toJson(), (key, value) => (key === "pulumi-etcd/locked" ? undefined : value)));
}

async function main() {
  const ca = await own("engine/x509/temporary-ca").TemporaryCa.create("CA", Date.now());
  const privateKey = { algorithm: "ECDSA", size: 256 };
  const leaf = await ca.issue({ commonName: "member", dnsNames: ["member"], ipAddresses: ["::1"], privateKey });
  const { names } = own("engine/x509/profile").profileOf(new X509Certificate(leaf.certificate));
  return { logged: await logged(), member: await member(ca.certificate, leaf), profile: names, objects: objects() };
}

main().then((result) => process.stdout.write(JSON.stringify(result), () => process.exit()));
