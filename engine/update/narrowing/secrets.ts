import { certificateOf, type EtcdSpec, keyName, leafPath, ownCertificates, trustBundleName } from "../../../config";
import type { Planning } from "../../action";
import { type EarlierSecret, earlierSecrets } from "../../certificates";
import { isOnKubernetes } from "../../cluster";
import { changesSource } from "../../tls";
import { chainsTo, type Trust } from "../../x509";
import { type Cause, cannotPause } from "./cause";

interface Coming {
  /** Whether members keep their server certificate after the update. */
  pauses: boolean;
  changesCa: boolean;
  /** The final trust bundle, if the preview knows it. */
  trust: Trust | undefined;
}

/** Lockouts from Secrets that the update deletes, or that lack a CA. `specs` are those that pods may still follow. */
export async function secretCauses(
  planning: Planning,
  specs: EtcdSpec[],
  { pauses, changesCa, trust }: Coming,
): Promise<Cause[]> {
  const { cluster } = planning;
  const { spec, hidesSecrets } = planning.request;
  const current = ownCertificates(spec.tls);
  const declared = specs.flatMap((each) =>
    ownCertificates(each.tls).map(({ alias, secretName }) => ({ alias, secretName, moves: changesSource(each, spec) })),
  );
  const left = hidesSecrets || !isOnKubernetes(cluster) ? [] : await earlierSecrets(cluster);
  // The pause gives pods time to move to the new source's Secrets. The update that ends it checks again.
  const going = pauses ? declared.filter(({ moves }) => !moves) : [...declared, ...left];
  const deleted = going.filter(
    (secret) => [...current, ...going].find(({ secretName }) => secretName === secret.secretName) === secret,
  );
  return [
    ...deleted.map((each) => deletedSecret(each, spec)),
    ...(changesCa ? [membersSecretCause(planning, trust, [...current, ...declared, ...left])] : []),
  ];
}

/** Whether the server's Secret has its new certificate already, as during a pause. */
async function hasNewCa({ cluster, request: { spec } }: Planning, trust: Trust | undefined): Promise<boolean> {
  if (!trust?.pem || trust.coming || !isOnKubernetes(cluster)) return false;
  const material = await cluster.secret(certificateOf(spec.tls, "server")!.secretName);
  return material !== undefined && chainsTo(material.certificate, trust.server || trust.pem);
}

function deletedSecret({ alias, secretName, moves }: EarlierSecret, spec: EtcdSpec): Cause {
  const later = certificateOf(spec.tls, alias)?.secretName;
  const entry = keyName(leafPath(alias));
  const keep = later ? `set \`${entry}.secretName: ${secretName}\`` : `keep \`${entry}\``;
  const move = `move them to ${later ? `Secret ${later}` : "another certificate"}`;
  return {
    kind: `secret/${secretName}`,
    change: `Secret ${secretName} is deleted`,
    victims: `pods that need Secret ${secretName} at their next start`,
    // No entry of another source can keep this Secret.
    fix: moves ? `set \`${keyName("tls.pauseCAChange")}: true\` and ${move}` : `${keep} as long as they use it`,
    ...(moves && spec.tls!.pauseCAChange && cannotPause(move)),
    hits: ({ secrets }) => secrets.includes(secretName),
    isAsked: !later && !moves,
    isOnlyForPods: true,
  };
}

/** For a change of the CA. The members' Secrets never have both CAs, so neither a pause nor a restart helps. */
function membersSecretCause(
  planning: Planning,
  trust: Trust | undefined,
  known: Omit<EarlierSecret, "moves">[],
): Cause {
  const { spec } = planning.request;
  return {
    kind: "secret/members",
    change: "the members' Secrets get the new CA before members serve its certificate",
    victims: "pods that read their CA from a Secret of the members",
    fix: `let them read their CAs from ConfigMap ${trustBundleName(spec)} first, in an update without this change`,
    async hits({ readsBundle, secrets }) {
      const read = known.filter(({ secretName }) => secrets.includes(secretName));
      const isOfMembers = read.length > 0 && read.every(({ alias }) => alias === "server" || alias === "peer");
      return !readsBundle && isOfMembers && !(await hasNewCa(planning, trust));
    },
    isUncertain: true,
    isOnlyForPods: true,
  };
}
