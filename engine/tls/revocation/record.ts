import type { LeafAlias } from "../../../config";
import { type ClientRecord, type KnownCertificate, type Revocations, unexpired } from "../../cluster";

/* The decisions about what to revoke. Pure. */

/** What an update sees of one client. */
export interface Sighting {
  alias: LeafAlias;
  /** The generation in the config; absent if the client was removed. */
  wanted: number | undefined;
  /** The generation that it had, as far as the last config says. Absent: the client is new. */
  had: number | undefined;
  /** The certificates that it has, or once had. */
  certificates: KnownCertificate[];
  /** The certificate that it has after this update, if that is known and no update can replace it. */
  coming?: KnownCertificate | undefined;
  /** See `ClientRecord`. */
  unseenUntil?: string | undefined;
  seen?: ClientRecord["seen"];
}

/** The keys that no client may keep. */
export function spentKeys({ clients, list }: Revocations = { clients: {} }): string[] {
  const retired = Object.values(clients).flatMap((client) => client!.retired);
  return [...retired, ...(list?.revoked ?? [])].map(({ key }) => key);
}

/** Whether the client's generation has changed, and no update has noted that yet. */
export function startsGeneration({ clients }: Revocations, { alias, wanted, had }: Sighting): boolean {
  return wanted !== undefined && wanted !== (clients[alias]?.generation ?? had ?? wanted);
}

/**
 * Adds sightings to the record. A new generation retires every certificate seen so far, which is right only before the
 * new one is issued, and so only with `mayRetire`. Any later certificate for a spent key is retired, too.
 */
export function withSightings(stored: Revocations, sightings: Sighting[], now: number, mayRetire = false): Revocations {
  const spent = spentKeys(stored);
  const revoked = (stored.list?.revoked ?? []).map(({ serial }) => serial);
  const recordOf = (sighting: Sighting): ClientRecord => {
    const { alias, wanted, had, coming } = sighting;
    const old = stored.clients[alias];
    const retires = mayRetire && startsGeneration(stored, sighting);
    const earlier = [...(old?.certificates ?? []), ...(old?.retired ?? []), ...sighting.certificates];
    const keys = retires ? [...spent, ...earlier.map(({ key }) => key)] : spent;
    const distinct = new Map([...earlier, ...(coming ? [coming] : [])].map((each) => [each.serial + each.key, each]));
    const open = unexpired([...distinct.values()], now).filter(({ serial }) => !revoked.includes(serial));
    const unseenUntil = [old?.unseenUntil, sighting.unseenUntil].filter((time) => time && Date.parse(time) > now);
    return {
      generation: (retires ? wanted : old?.generation) ?? wanted ?? had ?? 1,
      certificates: open.filter(({ key }) => !keys.includes(key)),
      retired: open.filter(({ key }) => keys.includes(key)),
      unseenUntil: unseenUntil.sort().at(-1),
      seen: sighting.seen ?? old?.seen,
    };
  };
  const seen = Object.fromEntries(sightings.map((sighting) => [sighting.alias, recordOf(sighting)]));
  return { ...stored, clients: { ...stored.clients, ...seen } };
}

/** The certificates of one client that an update revokes. */
export interface Revocation {
  alias: LeafAlias;
  certificates: KnownCertificate[];
  isRemoved: boolean;
  unseenUntil: string | undefined;
}

/** The retired certificates, and all those of the `removed` clients. A removed client may have none that is known. */
export function dueRevocations({ clients }: Revocations, removed: LeafAlias[]): Revocation[] {
  return (Object.entries(clients) as [LeafAlias, ClientRecord][])
    .map(([alias, { certificates, retired, unseenUntil }]): Revocation => {
      const isRemoved = removed.includes(alias);
      return { alias, certificates: isRemoved ? [...retired, ...certificates] : retired, isRemoved, unseenUntil };
    })
    .filter(({ certificates, isRemoved }) => isRemoved || certificates.length > 0)
    .sort((a, b) => a.alias.localeCompare(b.alias));
}

/** Moves the certificates from the record to the list, and drops the entries that have expired. */
export function afterRevoking({ clients, list }: Revocations, due: Revocation[], now: number): Revocations {
  const added = due.flatMap(({ alias, certificates }) => certificates.map((each) => ({ ...each, client: alias })));
  const number = (list?.number ?? 0) + (added.length > 0 ? 1 : 0);
  const staying = Object.entries(clients)
    .filter(([alias]) => !due.some((each) => each.alias === alias && each.isRemoved))
    .map(([alias, client]) => [alias, { ...client, retired: [] }]);
  return {
    clients: Object.fromEntries(staying),
    list: number > 0 ? { number, revoked: [...unexpired(list?.revoked ?? [], now), ...added] } : undefined,
  };
}
