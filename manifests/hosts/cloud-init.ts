import { gunzipSync } from "node:zlib";

/** EC2's user data limit, in bytes. */
const LIMIT = 16 * 1024;

/** User data for cloud-init that runs the script once, on the host's first boot. With TLS it contains private keys. */
export function cloudInit(script: string): string {
  return running(Buffer.from(script), "b64");
}

/** Like `cloudInit`, but compressed if it would exceed EC2's limit. */
export function smallCloudInit(script: string): string {
  const plain = cloudInit(script);
  if (plain.length <= LIMIT) return plain;
  // The output of Node's zlib varies by version and CPU, and changed user data replaces a machine.
  const { gzipSync } = require("fflate") as typeof import("fflate");
  return running(Buffer.from(gzipSync(Buffer.from(script), { level: 9, mtime: 0 })), "gz+b64");
}

const CLOUD_INIT =
  /#cloud-config\nwrite_files:\n {2}- path: \/run\/pulumi-etcd-install.sh\n.*\n {4}encoding: (\S+)\n {4}content: (\S+)\n/g;

/** The user data of this package that is part of a text, with the script that it runs. */
export function cloudInitsIn(text: string): { cloudInit: string; script: string }[] {
  return [...text.matchAll(CLOUD_INIT)].map(([, encoding, base64]) => {
    const content = Buffer.from(base64!, "base64");
    return {
      cloudInit: running(content, encoding!),
      script: String(encoding === "b64" ? content : gunzipSync(content)),
    };
  });
}

function running(content: Buffer, encoding: string): string {
  const path = "/run/pulumi-etcd-install.sh";
  return [
    "#cloud-config",
    "write_files:",
    `  - path: ${path}`,
    '    permissions: "0700"',
    `    encoding: ${encoding}`,
    `    content: ${content.toString("base64")}`,
    "runcmd:",
    `  - [sh, ${path}]`,
    `  - [rm, -f, ${path}]`,
    "",
  ].join("\n");
}
