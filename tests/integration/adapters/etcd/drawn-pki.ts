import {
  constants,
  createHash,
  generateKeyPairSync,
  type KeyPairKeyObjectResult,
  sign,
  X509Certificate,
} from "node:crypto";
import * as fc from "fast-check";
import { bits, boolean, explicit, integer, octets, oid, sequence, time, tlv } from "../../../simulation/world/der";
import type { Leaf } from "../../../simulation/world/pki";

/** One of the odd values about once in `rarity` times. */
function mostly<const T>(rarity: number, usual: T, ...odd: T[]): fc.Arbitrary<T> {
  return fc.oneof({ weight: rarity - 1, arbitrary: fc.constant(usual) }, fc.constantFrom(...odd));
}

const name = (...parts: [id: string, text: string][]): Buffer =>
  sequence(...parts.map(([id, text]) => tlv(0x31, sequence(oid(id), tlv(0x0c, Buffer.from(text))))));
const extension = (id: string, value: Buffer, isCritical = false): Buffer =>
  sequence(oid(id), ...(isCritical ? [boolean(true)] : []), octets(value));
const dns = (text: string): Buffer => tlv(0x82, Buffer.from(text));
const permits = (base: Buffer, isCritical: boolean): Buffer =>
  extension("551d1e", sequence(explicit(0, sequence(base))), isCritical);

const EXTRAS = {
  "our domain": permits(dns("cluster.local"), true),
  "another domain": permits(dns("example.com"), true),
  "our organization": permits(explicit(4, name(["55040a", "Acme"])), true),
  "another organization": permits(explicit(4, name(["55040a", "Other"])), false),
  "any purpose": extension("551d25", sequence(oid("551d2500"))),
  "only servers": extension("551d25", sequence(oid("2b06010505070301"))),
  "signs certificates": extension("551d0f", tlv(0x03, Buffer.from([2, 0x04])), true),
  "signs data": extension("551d0f", tlv(0x03, Buffer.from([7, 0x80])), true),
  unknown: extension("2a0304", sequence(), true),
};
const YEARS = { valid: ["2020", "2099"], expired: ["2020", "2021"], future: ["2098", "2099"] };

const traits = fc.record({
  key: mostly(3, "P-256", "P-384", "P-521", "Ed25519", "2048", "2048", "2048", "1024"),
  signature: mostly(5, "sha256", "sha1", "sha224", "pss", "pss", "long salt", "long salt"),
  life: mostly(40, "valid", "expired", "future"),
  extra: mostly(5, undefined, ...(Object.keys(EXTRAS) as (keyof typeof EXTRAS)[])),
  pathLength: mostly(10, undefined, 0, 1),
});

export const pkiShapes = fc.record({
  /** From the root down. */
  cas: fc.array(traits, { minLength: 1, maxLength: 3 }),
  leaf: traits,
  commonName: mostly(3, "etcd", "etcd.example.org", ""),
  hasIdentifiers: mostly(3, true, false),
  trusts: fc.constantFrom("root", "issuer", "all"),
  serves: mostly(3, "intermediates", "all", "leaf"),
  /** One more certificate with the issuer's subject. */
  twin: mostly(2, undefined, "expired", "cross-signed", "other identifier", "other key"),
  isTwinServed: mostly(4, false, true),
});

type Drawn<A> = A extends fc.Arbitrary<infer T> ? T : never;
type Traits = Drawn<typeof traits>;
export type PkiShape = Drawn<typeof pkiShapes>;

interface Party extends Traits {
  subject: Buffer;
  keys: KeyPairKeyObjectResult;
  identifier: Buffer | undefined;
}

const known = new Map<string, KeyPairKeyObjectResult>();

/** RSA keys take long to make, so PKIs share them. */
function keysOf(kind: Traits["key"], slot: string): KeyPairKeyObjectResult {
  if (kind === "Ed25519") return generateKeyPairSync("ed25519");
  if (kind.startsWith("P-")) return generateKeyPairSync("ec", { namedCurve: kind });
  if (!known.has(kind + slot)) known.set(kind + slot, generateKeyPairSync("rsa", { modulusLength: Number(kind) }));
  return known.get(kind + slot)!;
}

function signerOf({ keys }: Party, wanted: Traits["signature"]): [algorithm: Buffer, sign: (data: Buffer) => Buffer] {
  const key = keys.privateKey;
  if (key.asymmetricKeyType === "ed25519") return [sequence(oid("2b6570")), (data) => sign(null, data, key)];
  const digest = wanted === "sha1" || wanted === "sha224" ? wanted : "sha256";
  const plain = (data: Buffer): Buffer => sign(digest, data, key);
  const [ecdsa, rsa] = { sha1: ["01", "05"], sha224: ["0301", "0e"], sha256: ["0302", "0b"] }[digest];
  if (key.asymmetricKeyType === "ec") return [sequence(oid(`2a8648ce3d04${ecdsa}`)), plain];
  if (digest === wanted) return [sequence(oid(`2a864886f70d0101${rsa}`), tlv(5)), plain];
  const saltLength = wanted === "pss" ? 32 : 90;
  const hash = sequence(oid("608648016503040201"), tlv(5));
  const terms = [hash, sequence(oid("2a864886f70d010108"), hash), integer(saltLength)];
  return [
    sequence(oid("2a864886f70d01010a"), sequence(...terms.map((term, n) => explicit(n, term)))),
    (data) => sign(digest, data, { key, padding: constants.RSA_PKCS1_PSS_PADDING, saltLength }),
  ];
}

/** Without `host`, a CA. */
function certify(party: Party, issuer: Party, host?: string): string {
  const [algorithm, signed] = signerOf(issuer, party.signature);
  const length = party.pathLength === undefined ? [] : [integer(party.pathLength)];
  const extensions = [
    host ? extension("551d11", sequence(dns(host))) : extension("551d13", sequence(boolean(true), ...length), true),
    party.identifier && extension("551d0e", octets(party.identifier)),
    issuer.identifier && extension("551d23", sequence(tlv(0x80, issuer.identifier))),
    party.extra && EXTRAS[party.extra],
  ];
  const body = sequence(
    explicit(0, integer(2)),
    integer(1),
    algorithm,
    issuer.subject,
    sequence(...YEARS[party.life].map((year) => time(new Date(year)))),
    party.subject,
    party.keys.publicKey.export({ type: "spki", format: "der" }),
    explicit(3, sequence(...extensions.filter((each) => each !== undefined))),
  );
  return new X509Certificate(sequence(body, algorithm, bits(signed(body)))).toString();
}

export interface Pki {
  cas: string;
  leaf: Leaf;
}

/** PKIs of one `company` have the same subjects. Those of another `generation` have other keys. */
export function buildPki(shape: PkiShape, company: string, generation: string, host: string): Pki {
  const party = (own: Traits, slot: string, commonName = `${company} ${slot}`): Party => ({
    ...own,
    subject: commonName ? name(["55040a", "Acme"], ["550403", commonName]) : name(),
    keys: keysOf(own.key, generation + slot),
    identifier: shape.hasIdentifiers ? createHash("sha1").update(`${generation}${slot}`).digest() : undefined,
  });
  const parties = shape.cas.map((own, depth) => party(own, String(depth)));
  const chain = parties.map((ca, depth) => certify(ca, parties[depth - 1] ?? ca)).reverse();
  const issuer = parties.at(-1)!;
  const stranger = party(issuer, "stranger");
  const again = (twin: Party): string => certify(twin, parties.at(-2) ?? twin);
  const twins = {
    expired: () => again({ ...issuer, life: "expired" }),
    "cross-signed": () => certify(issuer, stranger),
    "other identifier": () => again({ ...issuer, identifier: stranger.identifier }),
    "other key": () => again({ ...stranger, subject: issuer.subject }),
  };
  const trusted = { root: chain.slice(-1), issuer: chain.slice(0, 1), all: [...chain] }[shape.trusts];
  const served = { intermediates: chain.slice(0, -1), all: [...chain], leaf: [] as string[] }[shape.serves];
  if (shape.twin) (shape.isTwinServed ? served : trusted).unshift(twins[shape.twin]());
  const leaf = party(shape.leaf, "leaf", shape.commonName);
  const key = leaf.keys.privateKey.export({ type: "pkcs8", format: "pem" }).toString();
  return { cas: trusted.join(""), leaf: { certificate: certify(leaf, issuer, host) + served.join(""), key } };
}
