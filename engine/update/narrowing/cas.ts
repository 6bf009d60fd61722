import type { X509Certificate } from "node:crypto";
import { classify, heldSecretName, keyName } from "../../../config";
import type { Planning } from "../../action";
import { createdAt, hasCertificatesOf, startedWithNewFiles, type VisibleClient } from "../../applications";
import { isOnKubernetes, type Observation } from "../../cluster";
import { changesSource, replacesServerCa, servesOldServerCert } from "../../tls";
import {
  casNotIn,
  certificatesBeyond,
  certificatesOf,
  chainsTo,
  describeOldCas,
  inOneLine,
  type Trust,
  unionOfKnown,
} from "../../x509";
import { type Cause, cannotPause, cannotTell, keepsOldCertificate, keepsOldFiles, lacksOurCertificate } from "./cause";
import { certificatesOfPod, declarations, undeclaredEntries } from "./known-clients";

/* Lockouts from a change of the CAs. */

/** `trust`: the final trust bundle; undefined if a preview cannot know it. */
export async function caCauses(planning: Planning, trust: Trust | undefined): Promise<Cause[]> {
  const { cluster, previous } = planning;
  const { observation, bundle } = await planning.live();
  if (!trust) return [unknownCa(planning)];
  const [added, dropped] = [casNotIn(trust, bundle), casNotIn(bundle, trust)];
  const isIdle = added.length + dropped.length === 0 && !planning.parts.some(({ steps }) => steps?.length);
  if (isIdle && !servesOldServerCert(observation)) return [];
  const isPauseSet = planning.request.spec.tls!.pauseCAChange;
  // The key keeps every CA in the trust bundle, even if members do not keep their server certificate.
  if (!(await replacesServerCa(planning, trust)))
    return isPauseSet ? [] : droppedCas(planning, forClients(observation, bundle), trust);
  if (isPauseSet) return [{ ...newCa(planning), ...cannotPause("give them the new CA and their new certificate") }];
  if (added.length > 0 || !(servesOldServerCert(observation) || previous?.tls?.pauseCAChange)) return [newCa(planning)];
  return [
    {
      ...newCa(planning),
      change: "this update completes the CA rotation",
      ...(previous?.tls?.pauseCAChange && {
        fix: `restart them before you remove \`${keyName("tls.pauseCAChange")}: true\``,
        fixFor: undefined,
      }),
      // Removing the key says that the clients have moved. The first half may already have stored its removal.
      ...((previous?.tls?.pauseCAChange || planning.request.isFirstHalf) && { entries: [], hitsAll: false }),
      victims: "clients that have not loaded both CAs and their new certificate",
      hits: async (client) =>
        keepsOldFiles(client) && !(isOnKubernetes(cluster) && (await startedWithNewFiles(cluster, client))),
    },
  ];
}

/**
 * An issuer such as Vault reveals its CA only when it signs. That alone is no reason to expect a new CA when certificates are
 * merely rotated or reissued with other names.
 */
function unknownCa(planning: Planning): Cause {
  const { spec } = planning.request;
  const { kind, caMayChange, issuerChanged, changes } = classify(planning.previous, spec);
  const keepsIssuer = spec.tls?.issuerRef && !spec.tls.issuer && !caMayChange;
  const endsPause = changes.some(({ path }) => path === "tls.pauseCAChange");
  const isRoutine = keepsIssuer && !endsPause && (kind === "rotate" || kind === "reissue");
  const onlyIf = isRoutine ? "the issuer now signs with another CA" : undefined;
  const cause = { ...newCa(planning), onlyIf };
  if (planning.request.createsCaKey) return cause;
  // Without a sign of a new CA, the update decides once it knows the CA, before it changes a member.
  const unproven = !issuerChanged && { proves: cannotTell, entries: [], hitsAll: false };
  return { ...cause, change: "the CA may change", isUncertain: true, ...unproven };
}

function newCa(planning: Planning): Cause {
  const {
    previous,
    request: { spec },
  } = planning;
  const fix = `set \`${keyName("tls.pauseCAChange")}: true\` until they have loaded the new files`;
  // If the certificate source changes, a restart is not enough: the pods must mount different Secrets.
  const canRestart = !spec.hosts && !spec.tls!.secrets && !changesSource(previous, spec);
  return {
    kind: "ca",
    change: "the CA changes",
    victims: "clients that neither restart nor reload their certificates",
    fix,
    otherwise: "no known client loses access, but any other must restart or reload its certificates",
    fixFor: (pods, entries) =>
      canRestart && pods.length + entries.length > 0 && pods.every(({ isRestartable }) => isRestartable)
        ? `${declarations(pods, entries)}, or ${fix}`
        : undefined,
    entries: undeclaredEntries(planning),
    hitsAll: spec.hosts !== undefined && !previous,
    hits: keepsOldFiles,
  };
}

/** The CAs that clients may rely on. Members that are being adopted may trust some only on their peer port. */
function forClients({ pods }: Observation, bundle: Trust | undefined): Trust | undefined {
  const known = pods.flatMap(({ clientCas }) => clientCas ?? []);
  return pods.length > 0 && known.length === pods.length ? { pem: unionOfKnown(...known) } : bundle;
}

/** The server keeps its CA, but members will reject client certificates from another CA that is being dropped. */
async function droppedCas(
  planning: Planning,
  bundle: Trust | undefined,
  { pem = "", coming }: Trust,
): Promise<Cause[]> {
  const { cluster, previous } = planning;
  const isRenewed = (ca: X509Certificate): boolean =>
    (coming?.keepsKey === true && coming.subject === inOneLine(ca.subject)) ||
    certificatesOf(pem).some(({ subject, publicKey }) => subject === ca.subject && publicKey.equals(ca.publicKey));
  const gone = certificatesBeyond(bundle?.pem ?? "", pem).filter(
    (ca) => !isRenewed(ca) && ca.validToDate.getTime() > cluster.ports.clock.now(),
  );
  if (gone.length === 0) return [];
  const wasListed = Boolean(previous?.tls?.trustedCAs?.length) && !classify(previous, cluster.spec).issuerChanged;
  const keep =
    wasListed && isOnKubernetes(cluster)
      ? `keep the CA in \`${keyName("tls.trustedCAs")}\``
      : `set \`${keyName("tls.pauseCAChange")}: true\``;
  const cas = describeOldCas(gone, { pem, coming });
  const hasOnlyGone = async (client: VisibleClient): Promise<boolean> => {
    const own = await certificatesOfPod(client, bundle?.pem);
    return own.length > 0 && !own.some((each) => chainsTo(each.pem, pem));
  };
  // If a rotation is reverted, only the pods that have started since it began can have a certificate of its CA.
  const isHeld = isOnKubernetes(cluster) && servesOldServerCert((await planning.live()).observation);
  const held = isHeld ? await cluster.get("v1", "Secret", heldSecretName(cluster.spec)) : undefined;
  const mayHaveGone = async (client: VisibleClient): Promise<boolean> => {
    if (client.leaves.length === 0) return hasOnlyGone(client);
    if (held && client.startedAt <= createdAt(held)) return false;
    return !(isOnKubernetes(cluster) && (await hasCertificatesOf(cluster, client, pem)));
  };
  const revertsPause = previous?.tls?.pauseCAChange && classify(previous, cluster.spec).issuerChanged;
  return [
    {
      kind: "ca",
      change: `members stop trusting ${cas}`,
      victims: `clients with certificates from ${cas}`,
      fix: `${keep} until they have other certificates`,
      hits: wasListed ? lacksOurCertificate : keepsOldCertificate,
      proves: wasListed ? hasOnlyGone : mayHaveGone,
      entries: revertsPause ? undeclaredEntries(planning) : [],
      isUncertain: true,
    },
  ];
}
