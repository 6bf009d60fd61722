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
  const state = await host.state();
  const { foreign, overwritten, installed, next, record, logHead, hasLease, bootstrap, place, kept, copies, schedule } =
    state;
  const { clusterId, memberId } = logHead ? idsIn(logHead) : {};
  return {
    name: host.name,
    isForeign: foreign !== undefined,
    isInstalled: installed !== undefined,
    ...(overwritten && { isOverwritten: true }),
    ...(state.hasPrevious && { hasPrevious: true }),
    ...(state.mounts.length > 0 && { mounts: state.mounts }),
    hasTemplate: next !== undefined,
    hasData: logHead !== undefined,
    hasDataElsewhere: await host.hasLogElsewhere(place.dataDir),
    clusterId,
    memberId,
    copies,
    schedule,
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
 * Each etcd WAL file starts with two frames: a checksum, then the member and cluster IDs. A frame starts with an 8-byte
 * length, and is padded to a multiple of 8 bytes.
 */
function idsIn(head: Buffer): Pick<HostFacts, "clusterId" | "memberId"> {
  try {
    const second = 8 + 8 * Math.ceil(head.readUInt32LE(0) / 8);
    const { kind, data } = decodeAs("LogRecord", head.subarray(second + 8, second + 8 + head.readUInt32LE(second)));
    if (String(kind) !== "1") return {};
    const { cluster, member } = decodeAs("LogOwner", data);
    // A missing field is read as 0.
    const [clusterId, memberId] = [cluster, member].map((id) => BigInt(String(id)).toString(16).replace(/^0$/, ""));
    return { clusterId: clusterId || undefined, memberId: memberId || undefined };
  } catch {
    // A damaged log still counts as data.
    return {};
  }
}
