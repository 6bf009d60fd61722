import type { CallOptions } from "@grpc/grpc-js";
import type { AlarmAction, Etcd3 } from "etcd3";
import type { MemberStorage } from "../../ports";

/** Numeric literals, so that using them does not load the library. */
export const GET: AlarmAction.Get = 0;
const DEACTIVATE: AlarmAction.Deactivate = 2;

/** etcd's error for history that is already compacted. */
export const COMPACTED = "required revision has been compacted";

export async function statusStorage(
  client: Etcd3,
  options: CallOptions,
): Promise<Pick<MemberStorage, "revision" | "size" | "sizeInUse">> {
  const { header, dbSize, dbSizeInUse } = await client.maintenance.status(options);
  return { revision: BigInt(header.revision), size: Number(dbSize), sizeInUse: Number(dbSizeInUse) };
}

export async function compact(client: Etcd3, revision: bigint, options: CallOptions): Promise<boolean> {
  try {
    await client.kv.compact({ revision: String(revision), physical: true }, options);
    return true;
  } catch (error) {
    if (!(error as Error).message.includes(COMPACTED)) throw error;
    return false;
  }
}

/** etcd disarms an alarm only for the member that the request names. */
export async function disarm(client: Etcd3, alarm: string, options: CallOptions): Promise<void> {
  const { alarms } = await client.maintenance.alarm({ action: GET }, options);
  for (const raised of alarms.filter((each) => nameOf(each) === alarm))
    await client.maintenance.alarm({ action: DEACTIVATE, ...raised }, options);
}

/** etcd spells alarm names in upper case, but the client library does not. */
export function nameOf({ alarm }: { alarm: string }): string {
  return alarm.toUpperCase();
}
