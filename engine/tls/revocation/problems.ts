import {
  bugsOf,
  type CodedProblem,
  certificateOf,
  codedProblem,
  type EtcdSpec,
  fixOf,
  keyName,
  type LeafAlias,
  leafPath,
  ownCertificates,
  revocableLeaves,
} from "../../../config";
import { readsOwnList } from "../../../manifests";
import type { Update } from "../../action";
import { isOnKubernetes, type Revocations } from "../../cluster";
import { givenFiles } from "../../sources";
import { certificatesOf, keyIdOf, serialOf } from "../../x509";
import { type Sighting, spentKeys } from "./record";

/** Why members with this config would not enforce a revocation list. */
export function* enforcementProblems(spec: EtcdSpec): Iterable<CodedProblem> {
  for (const flag of readsOwnList(spec)) {
    const rule = "cannot be combined with the certificates that updates revoke, because etcd reads only one list";
    const fix =
      "Remove the flag, which admits the certificates on your list again. To keep your list, leave the entries of the clients as they were, and add their certificates to it yourself";
    yield codedProblem(null, `extraArgs.${flag}`, spec.extraArgs[flag], rule, fix);
  }
  const listed = { ...spec, extraArgs: { ...spec.extraArgs, "client-crl-file": "" } };
  for (const bug of bugsOf(spec.version, listed).filter(({ when }) => when?.includes("crl"))) {
    const rule = `would not enforce the revocation: with ${keyName("settings.httpPort")}, ${bug.effect}`;
    const fix = `Set it to ${fixOf(bug, spec.version)} or later first, in a separate update`;
    yield codedProblem("ETCD_VERSION_MISMATCH", "version", spec.version, rule, fix);
  }
  if (spec.migrate && !spec.migrate.removeOld) {
    const rule = "keeps members that would accept a revoked certificate";
    const fix = `Finish the migration with ${keyName("migrate.removeOld")} first, in a separate update`;
    yield codedProblem("ETCD_MIGRATION_BLOCKED", "migrate.statefulSet", spec.migrate.statefulSet, rule, fix);
  }
}

/** The clients that would keep a key whose certificates are revoked. */
export function* spentKeyProblems(update: Update, noted: Revocations, sightings: Sighting[]): Iterable<CodedProblem> {
  const spent = spentKeys(noted);
  const { spec, clients } = update.request;
  for (const { alias, wanted, coming, certificates } of sightings) {
    const leaf = certificateOf(spec.tls, alias);
    const keepsKey = leaf?.issuerRef && leaf.privateKey.rotationPolicy === "Never" && certificates.at(-1);
    if (keepsKey && spent.includes(keepsKey.key)) {
      const rule = "would keep a key whose certificates are revoked";
      yield codedProblem(null, `${leafPath(alias)}.privateKey.rotationPolicy`, "Never", rule, "Remove it");
    }
    if (wanted === undefined || !coming || !spent.includes(coming.key)) continue;
    const code = "ETCD_CERTIFICATE_UNUSABLE";
    const supplied = spec.tls?.secrets ? `tls.secrets.${alias}` : clients?.areSupplied && `certificates.${alias}`;
    yield supplied
      ? codedProblem(code, supplied, undefined, SPENT_SUPPLIED, "Supply a certificate with a new key")
      : codedProblem(code, `${leafPath(alias)}.generation`, wanted, SPENT_OWN, `Set it to ${wanted + 1}`);
  }
}

const SPENT_SUPPLIED = "has the key of an earlier generation, whose certificates are revoked";
const SPENT_OWN = "keeps a key whose certificates an earlier update has begun to revoke";

/**
 * The certificates in use that members would refuse with this list. etcd compares only serial numbers, of every
 * certificate in a chain, and two CAs may assign the same one. `isFinal`: whether every Secret has its new content.
 */
export async function collisionProblems(
  update: Update,
  { list }: Revocations,
  isFinal: boolean,
): Promise<CodedProblem[]> {
  if (!list?.revoked.length) return [];
  const clients = revocableLeaves(update.request.spec.tls).map(({ alias }) => alias);
  return (await chainsInUse(update, isFinal)).flatMap(({ alias, path, chain }) =>
    certificatesOf(chain).flatMap((certificate, index) => {
      const [serial, key] = [serialOf(certificate), keyIdOf(certificate)];
      const hit = list.revoked.find((each) => each.serial === serial || each.key === key);
      // `spentKeyProblems` has the better advice.
      if (!hit || (!isFinal && index === 0 && hit.key === key && hit.client === alias && clients.includes(alias)))
        return [];
      const shared = hit.key === key ? "key" : `serial number (${serial})`;
      const rule = `has a certificate with the same ${shared} as a revoked one of ${hit.client}, so members would refuse it`;
      return codedProblem(
        "ETCD_CERTIFICATE_UNUSABLE",
        path,
        undefined,
        rule,
        `Replace it with one that has another ${hit.key === key ? "key" : "serial number"}`,
      );
    }),
  );
}

interface Chain {
  alias: LeafAlias;
  path: string;
  chain: string;
}

/** Before the certificates are written, only the supplied ones are known. */
async function chainsInUse({ cluster, request }: Update, isFinal: boolean): Promise<Chain[]> {
  const { tls } = request.spec;
  if (!isOnKubernetes(cluster)) {
    const handed = Object.entries({ ...request.clients?.members, ...request.clients?.now });
    return handed.map(([alias, { certificate = "" } = {}]) => ({
      alias: alias as LeafAlias,
      path: `certificates.${alias}`,
      chain: certificate,
    }));
  }
  const read = ownCertificates(tls).map(async ({ alias, secretName }): Promise<Chain> => {
    const original = tls?.secrets?.[alias as "client"];
    const path = original ? `tls.secrets.${alias}` : leafPath(alias);
    if (isFinal) return { alias, path, chain: (await cluster.secret(secretName))?.certificate ?? "" };
    const files = givenFiles(original ? await cluster.get("v1", "Secret", original) : undefined);
    return { alias, path, chain: files && "material" in files ? files.material.certificate : "" };
  });
  return Promise.all(read);
}

/** What a revocation does not achieve. */
export function revocationWarnings(
  { tls }: EtcdSpec,
  unseen: { alias: LeafAlias; unseenUntil: string | undefined }[],
): string[] {
  const isOpen = tls?.client.alsoPlaintext || tls?.client.auth === "none";
  const key = keyName(tls?.client.alsoPlaintext ? "tls.client.alsoPlaintext" : "tls.client.auth");
  return [
    ...unseen.flatMap(({ alias, unseenUntil }) =>
      unseenUntil
        ? `${keyName(leafPath(alias))} may have had a certificate that no update has seen, and that works until ${unseenUntil.slice(0, 10)}. Only a CA rotation shuts out all of them: see docs/tls.md (A leaked key)`
        : [],
    ),
    ...(isOpen && unseen.length > 0
      ? [
          `with ${key}, the holder of a revoked certificate can still connect without one. Remove that key to shut it out`,
        ]
      : []),
  ];
}
