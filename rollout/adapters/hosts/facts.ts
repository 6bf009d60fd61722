import * as z from "zod";
import { OWNER } from "../../../manifests";
import type { HostFacts, KeptData } from "../../ports";
import { decodeAs } from "../etcd";
import type { Host } from "./host";
import { HostError } from "./host-error";

const KEPT = z.object({
  name: z.string(),
  member: z.string(),
  hosts: z.array(z.string()),
  version: z.string().regex(/^\d+\.\d+\.\d+/),
  scheme: z.enum(["http", "https"]),
});

export async function readFacts(host: Host): Promise<HostFacts> {
  const { foreign, installed, next, record, logHead, hasLease, bootstrap, place, kept } = await host.state();
  return {
    name: host.name,
    isForeign: foreign !== undefined,
    isInstalled: installed !== undefined,
    hasTemplate: next !== undefined,
    hasData: logHead !== undefined,
    clusterId: logHead && clusterIdIn(logHead),
    hasLease,
    owner: record?.[OWNER],
    bootstrap,
    place,
    kept: kept === "" ? undefined : keptIn(kept, host),
  };
}

function keptIn(text: string, host: Host): KeptData {
  try {
    return KEPT.parse(JSON.parse(text));
  } catch {
    const rule = `must be JSON with ${Object.keys(KEPT.shape).join(", ")}: see docs/hosts-recovery.md`;
    throw new HostError("Command", host.name, `${host.layout().kept} ${rule}`);
  }
}

/**
 * Each file of etcd's log begins with two frames: a checksum, then the IDs of member and cluster. A frame has its length in
 * 8 bytes, and is padded to a multiple of 8.
 */
function clusterIdIn(head: Buffer): string | undefined {
  try {
    const second = 8 + 8 * Math.ceil(head.readUInt32LE(0) / 8);
    const { kind, data } = decodeAs("LogRecord", head.subarray(second + 8, second + 8 + head.readUInt32LE(second)));
    const id = String(kind) === "1" ? BigInt(String(decodeAs("LogOwner", data).cluster)) : 0n;
    // A missing field is read as 0.
    return id === 0n ? undefined : id.toString(16);
  } catch {
    // A damaged log still counts as data.
    return undefined;
  }
}
