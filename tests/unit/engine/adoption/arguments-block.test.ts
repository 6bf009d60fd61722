import { argumentsBlock, Code } from "../../../../engine/adoption/arguments-block";

const evaluated = (lines: string[]) => new Function(`return {\n${lines.join("\n")}\n}`)();

const program = {
  hosts: [{ name: "node1", address: "10.0.0.1", ssh: { host: "bastion" } }],
  tls: { pauseCAChange: true, certificates: [{ alias: "server", dnsNames: ["db"] }] },
  settings: { quota: "8Gi" },
};

test("has the whole value of each argument that changes, and no other", () => {
  const lines = argumentsBlock(program, [
    [["hosts", 0, "name"], "etcd1"],
    [["hosts", 0, "ssh", "host"], "10.0.0.1", "unless set"],
    [["tls"], {}, "unless set"],
    [["tls", "pauseCAChange"], undefined],
    [
      ["tls", "certificates", { alias: "server" }, "dnsNames"],
      ["db", "etcd"],
    ],
    [["tls", "certificates", { alias: "peer" }, "commonName"], "peer"],
    [["extraEnv", { name: "GOGC" }, "value"], "50"],
    [["certificates"], undefined],
  ]);
  expect(evaluated(lines)).toStrictEqual({
    hosts: [{ name: "etcd1", address: "10.0.0.1", ssh: { host: "bastion" } }],
    tls: {
      certificates: [
        { alias: "server", dnsNames: ["db", "etcd"] },
        { alias: "peer", commonName: "peer" },
      ],
    },
    extraEnv: [{ name: "GOGC", value: "50" }],
    certificates: undefined,
  });
  expect(program.hosts[0].name).toBe("node1");
});

test("text from a host stays text, and code stays code", () => {
  const value = '"}, evil: process.exit(), x: {"\n\\';
  const lines = argumentsBlock({}, [
    [["extraArgs", "log-rotation-config-json"], value],
    [["rootPassword"], new Code("6 * 7")],
  ]);
  expect(evaluated(lines)).toEqual({ extraArgs: { "log-rotation-config-json": value }, rootPassword: 42 });
});
