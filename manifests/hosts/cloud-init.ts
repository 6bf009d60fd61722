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
