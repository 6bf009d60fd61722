/** EC2's limit of user data, in bytes. */
const LIMIT = 16 * 1024;

/** User data for cloud-init that runs the script once, on the host's first boot. With TLS it contains private keys. */
export function cloudInit(script: string): string {
  return running(Buffer.from(script), "b64");
}

/** The same, compressed if it would not fit into EC2. */
export function smallCloudInit(script: string): string {
  const plain = cloudInit(script);
  if (plain.length <= LIMIT) return plain;
  // Node's zlib gives other bytes on another version or processor, and changed user data replaces a machine.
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
