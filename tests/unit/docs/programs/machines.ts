import * as hcloud from "@pulumi/hcloud";
import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import { EtcdHosts } from "pulumi-etcd";

// Change one image per update, and name that host in `replace`.
const images = { "etcd-0": "debian-12", "etcd-1": "debian-12", "etcd-2": "debian-12" };
const replace = new pulumi.Config().get("replace");

const hosts = Object.entries(images).map(([name, image]) => {
  // The program makes the machine's host key, so that it knows the key before the first connection.
  const key = new tls.PrivateKey(name, { algorithm: "ED25519" });
  const keys = { ed25519_private: key.privateKeyOpenssh, ed25519_public: key.publicKeyOpenssh };
  const userData = pulumi.interpolate`#cloud-config\n${pulumi.jsonStringify({ ssh_keys: keys })}`;
  // A new machine has no data, so Pulumi may replace only the one whose member is replaced, too.
  const protect = name !== replace?.split("/")[0];
  const machine = new hcloud.Server(name, { serverType: "cx23", image, sshKeys: ["me"], userData }, { protect });
  return { name, address: machine.ipv4Address, ssh: { hostKey: key.publicKeyFingerprintSha256 } };
});

const etcd = new EtcdHosts("etcd", {
  hosts,
  binary: { file: "./etcd", sha256: "..." }, // what `sha256sum etcd` prints
  tls: { ca: {} },
  rollout: { replace },
});

export const { endpoints } = etcd;
