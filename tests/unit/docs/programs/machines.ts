import * as hcloud from "@pulumi/hcloud";
import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import { EtcdHosts } from "pulumi-etcd";

const hosts = ["etcd-0", "etcd-1", "etcd-2"].map((name) => {
  // The program makes the machine's host key, so that it knows the key before the first connection.
  const key = new tls.PrivateKey(name, { algorithm: "ED25519" });
  const keys = { ed25519_private: key.privateKeyOpenssh, ed25519_public: key.publicKeyOpenssh };
  const userData = pulumi.interpolate`#cloud-config\n${pulumi.jsonStringify({ ssh_keys: keys })}`;
  const machine = new hcloud.Server(name, { serverType: "cx23", image: "debian-13", sshKeys: ["me"], userData });
  return { name, address: machine.ipv4Address, ssh: { hostKey: key.publicKeyFingerprintSha256 } };
});

// `sha256`: what `sha256sum etcd` prints.
const etcd = new EtcdHosts("etcd", { defaults: 2, hosts, binary: { file: "./etcd", sha256: "..." }, tls: { ca: {} } });

export const { endpoints } = etcd;
