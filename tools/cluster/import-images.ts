import { rmSync } from "node:fs";
import { join } from "node:path";
import { debianFolder } from "../debian.ts";
import { type Image, images, writeArchive } from "../images.ts";
import type { ProcessIdentity } from "../process-identity.ts";
import { paths } from "./clone.ts";
import { asSeenInside, inside } from "./inside.ts";
import { runInside } from "./keeper.ts";
import { eventually } from "./ready.ts";
import { type Node, type Settings, writeSettings } from "./settings.ts";

/** Imports new and changed images into containerd. */
export async function importImages(
  settings: Settings,
  keeper: ProcessIdentity,
  node: Node,
  wanted: Image[] = images(),
): Promise<void> {
  const ctr = `${asSeenInside(debianFolder())}/usr/bin/ctr`;
  const call = (...args: string[]) =>
    runInside(keeper, ctr, ["--address", inside.containerdSocket, "--namespace", "k8s.io", ...args]);
  for (const image of wanted) {
    if (node.images[image.name] === image.key) continue;
    const file = join(paths.cluster, `${node.name}-image.tar`);
    await writeArchive(image, file);
    await eventually("containerd is not ready", settings, () => call("version"));
    await call("images", "import", asSeenInside(file));
    rmSync(file);
    node.images[image.name] = image.key;
    writeSettings(settings);
  }
}
