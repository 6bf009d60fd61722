import { createHash } from "node:crypto";
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { arch } from "node:os";
import { dirname, join } from "node:path";
import { hash } from "./cache.ts";
import { output } from "./command.ts";
import { testProgramsFolder } from "./debian.ts";
import { binary, goTool, goToolFolder } from "./go-tools.ts";

/** A container image of static binaries. */
export interface Image {
  name: string;
  /** Changes with the image. */
  key: string;
  /** Binaries by their paths in the image. */
  binaries: Record<string, string>;
  /** Further folders, with their modes. */
  folders?: Record<string, number>;
  config: { Cmd?: string[]; Entrypoint?: string[]; ExposedPorts?: Record<string, object> };
}

/** The image of the application in examples/application. */
export const applicationImage = "localhost/example-application:1";

/** The image of tools/etcd3-image.ts. */
export const etcd3Image = "localhost/etcd3:1";

/** An image with a shell, for the pods that take snapshots. */
export const shellImage = "localhost/busybox:1";

/** An image with a shell and rclone, for snapshots in a bucket. Only one test needs it. */
export const rcloneImage = "localhost/rclone:1";

/** What a cluster of etcd needs. */
export function baseImages(): Image[] {
  return [pause(), etcd()];
}

/** The images of the local cluster, which cannot pull any. */
export function images(): Image[] {
  const forTests = [
    ...(isBuilt("example-application") ? [application()] : []),
    ...(existsSync(testProgramsFolder()) ? [shell(), ...(isBuilt("rclone") ? [rclone()] : [])] : []),
  ];
  return [...baseImages(), ...olderEtcds().map(({ tool }) => etcd(tool)), ...forTests];
}

/** The older releases of etcd that were built, for the tests. */
export function olderEtcds(): { tool: string; version: string }[] {
  return ["etcd-3.6", "etcd-3.5"].filter(isBuilt).map((tool) => ({ tool, version: etcdVersion(tool) }));
}

export function isBuilt(tool: string): boolean {
  return existsSync(goToolFolder(goTool(tool)));
}

function application(): Image {
  return {
    name: applicationImage,
    key: keyOf("example-application"),
    binaries: { orders: binary("example-application") },
    config: { Entrypoint: ["/orders"] },
  };
}

/** BusyBox runs its other programs from its shell, so they need no files. */
function shell(): Image {
  const busybox = join(testProgramsFolder(), "bin", "busybox");
  return { name: shellImage, key: hash(busybox), binaries: { "bin/sh": busybox }, config: { Cmd: ["/bin/sh"] } };
}

function rclone(): Image {
  const { key, binaries, config } = shell();
  return {
    name: rcloneImage,
    key: hash(key, keyOf("rclone")),
    binaries: { ...binaries, "usr/local/bin/rclone": binary("rclone") },
    config,
  };
}

function pause(): Image {
  return {
    name: "localhost/pause:1",
    key: keyOf("cluster"),
    binaries: { pause: binary("pause") },
    config: { Entrypoint: ["/pause"] },
  };
}

/** Has the same layout as the image that the etcd project publishes. */
function etcd(tool = "etcd"): Image {
  return {
    name: `localhost/etcd:${etcdVersion(tool)}`,
    key: keyOf(tool),
    binaries: Object.fromEntries(
      ["etcd", "etcdctl", "etcdutl"].map((name) => [`usr/local/bin/${name}`, binary(tool.replace("etcd", name))]),
    ),
    folders: { tmp: 0o1777, "var/etcd": 0o755, "var/lib/etcd": 0o755 },
    config: { Cmd: ["/usr/local/bin/etcd"], ExposedPorts: { "2379/tcp": {}, "2380/tcp": {} } },
  };
}

/** The version of etcd that a tool is built from. */
export function etcdVersion(tool = "etcd"): string {
  const module = readFileSync(join(import.meta.dirname, "modules", tool, "go.mod"), "utf8");
  const version = module.match(/^\s*(?:require )?go\.etcd\.io\/etcd\/server\/v3 (v\S+)/m)?.[1];
  if (!version) throw new Error(`tools/modules/${tool}/go.mod does not require go.etcd.io/etcd/server/v3`);
  return version;
}

/** Writes an archive that containerd can import: an OCI image layout with one layer. */
export async function writeArchive(image: Image, file: string): Promise<void> {
  const [root, layout] = [`${file}.root`, `${file}.layout`];
  const blobs = join(layout, "blobs", "sha256");
  const store = (mediaType: string, content: Buffer) => {
    const digest = createHash("sha256").update(content).digest("hex");
    writeFileSync(join(blobs, digest), content);
    return { mediaType, digest: `sha256:${digest}`, size: content.length };
  };
  mkdirSync(blobs, { recursive: true });
  writeRoot(image, root);
  await tar(root, file);
  const layer = store("application/vnd.oci.image.layer.v1.tar", readFileSync(file));
  const config = store("application/vnd.oci.image.config.v1+json", json(imageConfig(image, layer.digest)));
  const mediaType = "application/vnd.oci.image.manifest.v1+json";
  const manifest = store(mediaType, json({ schemaVersion: 2, mediaType, config, layers: [layer] }));
  const annotations = { "io.containerd.image.name": image.name };
  writeFileSync(join(layout, "oci-layout"), json({ imageLayoutVersion: "1.0.0" }));
  writeFileSync(join(layout, "index.json"), json({ schemaVersion: 2, manifests: [{ ...manifest, annotations }] }));
  await tar(layout, file);
  for (const folder of [root, layout]) rmSync(folder, { recursive: true });
}

function writeRoot({ binaries, folders = {} }: Image, root: string): void {
  for (const [path, mode] of Object.entries(folders)) {
    mkdirSync(join(root, path), { recursive: true });
    chmodSync(join(root, path), mode);
  }
  for (const [path, source] of Object.entries(binaries)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    copyFileSync(source, join(root, path));
  }
}

async function tar(folder: string, file: string): Promise<void> {
  // Everybody may read, whatever the umask of this process: members do not run as root.
  const attributes = ["--owner=0", "--group=0", "--numeric-owner", "--mode=a+rX"];
  await output("tar", ["--create", "--file", file, ...attributes, "--directory", folder, ...readdirSync(folder)]);
}

function imageConfig(image: Image, layerDigest: string): object {
  return {
    architecture: arch() === "arm64" ? "arm64" : "amd64",
    os: "linux",
    config: { Env: ["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"], ...image.config },
    rootfs: { type: "layers", diff_ids: [layerDigest] },
  };
}

function keyOf(tool: string): string {
  return hash(goToolFolder(goTool(tool)), readFileSync(import.meta.filename));
}

function json(value: object): Buffer {
  return Buffer.from(JSON.stringify(value));
}
