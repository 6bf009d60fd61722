import type { X509Certificate } from "node:crypto";
import {
  admittedNames,
  classify,
  type EtcdSpec,
  heldSecretName,
  keyName,
  qualifiedClientName,
  roleOf,
} from "../../config";
import { allowedNamesOf, finalStage, stageOf } from "../../manifests";
import type { Planning } from "../action";
import { createdAt, startedWithNewFiles, type VisibleClient } from "../applications";
import { isOnKubernetes, type Observation } from "../cluster";
import { changesSource, keepsOldServerCert, replacesServerCa, servesOldServerCert } from "../tls";
import {
  casNotIn,
  certificatesBeyond,
  certificatesOf,
  chainsTo,
  coversName,
  describeOldCas,
  inOneLine,
  namesAndKeyOf,
  type Trust,
  unionOfKnown,
} from "../x509";
import { type Cause, cannotPause, cannotTell, usesOurFiles, usesPlaintext, usesTls } from "./narrowing/cause";
import { givenUserCauses, type Handed, readServerChange, serverCauses } from "./narrowing/certificates";
import { certificatesOfPod, declarations, earlierEntries, undeclaredEntries } from "./narrowing/known-clients";
import { networkCauses } from "./narrowing/network";
import { flagCauses, protocolCauses } from "./narrowing/protocol";
import { revocationCauses } from "./narrowing/revocations";
import { secretCauses } from "./narrowing/secrets";
import { userCauses } from "./narrowing/users";

/** The final trust bundle; undefined if a preview cannot know it. */
export type ComingTrust = Trust | undefined;

interface Found {
  causes: Cause[];
  /** The names in the current server certificate. */
  servedNames?: string[] | undefined;
}

/** Finds the changes that may lock clients out. Compares with the running members, so a resumed update finds them again. */
export async function findCauses(planning: Planning, trust: ComingTrust, handed: Handed): Promise<Found> {
  const {
    previous,
    request: { spec },
  } = planning;
  const [{ observation, bundle }, pauses] = await Promise.all([planning.live(), willPause(planning, trust)]);
  if (!observation.workload || planning.review.ends) return { causes: [] };
  const scheme = schemeCauses(planning, observation);
  const servesTls = observation.pods.some(({ annotations }) => (stageOf(annotations)?.client ?? "plain") !== "plain");
  const others = previous
    ? [
        ...userCauses(previous, spec),
        ...flagCauses(previous.extraArgs, spec.extraArgs, servesTls && spec.tls !== undefined),
        ...networkCauses(previous, spec),
      ]
    : [];
  if (!spec.tls || !observation.liveTls) return { causes: [...scheme, ...others] };
  const old = previousSpec(planning);
  const changesCa = trust ? await replacesServerCa(planning, trust) : classify(previous, spec).issuerChanged;
  const [ca, server, user, secrets] = await Promise.all([
    pauses ? [] : caCauses(planning, trust),
    servesTls ? readServerChange(observation, old, spec, handed) : undefined,
    givenUserCauses(observation, spec, handed),
    secretCauses(planning, earlierSpecs(planning), { pauses, changesCa }),
  ]);
  const cas = `${bundle?.pem ?? ""}\n${trust?.pem ?? ""}`;
  const causes = [
    ...scheme,
    ...ca,
    ...authCauses(observation, spec, cas),
    ...commonNameCauses(observation, spec),
    ...nameCauses(observation, spec, cas),
    ...gatewayCauses(planning, observation),
    ...(server && !(await keepsServer(planning, trust)) ? serverCauses(server, old, spec) : []),
    ...(servesTls ? protocolCauses(observation, spec, server?.served.key) : []),
    ...user,
    ...secrets,
    ...(await revocationCauses(planning)),
    ...others,
  ];
  return { causes, servedNames: server?.served.names };
}

/** Whether the update really pauses. On Kubernetes, the plan of the first half shows that, unless the CA is unknown. */
async function willPause(planning: Planning, trust: ComingTrust): Promise<boolean> {
  if (!planning.request.spec.tls?.pauseCAChange) return false;
  return !trust || !isOnKubernetes(planning.cluster) || keepsOldServerCert(planning);
}

/** A paused CA rotation keeps the old server certificate. The update that ends the pause compares old and new. */
async function keepsServer(planning: Planning, trust: ComingTrust): Promise<boolean> {
  if (!planning.request.spec.tls?.pauseCAChange) return false;
  return (
    servesOldServerCert((await planning.live()).observation) ||
    (trust !== undefined && replacesServerCa(planning, trust))
  );
}

/** The spec that clients may still follow. During a paused CA rotation, that is the one from before the pause. */
function previousSpec({ previous, request: { spec, formerTls } }: Planning): EtcdSpec | undefined {
  return previous && formerTls && !spec.tls?.pauseCAChange ? { ...previous, tls: formerTls } : previous;
}

/** The specs whose Secrets pods may use. At the end of a pause, some pods have moved and some have not. */
export function earlierSpecs(planning: Planning): EtcdSpec[] {
  return [...new Set([previousSpec(planning), planning.previous])].filter((each) => each !== undefined);
}

function keepsOldFiles(client: VisibleClient): boolean {
  return usesOurFiles(client) && !client.keepsUp;
}

/** While the server keeps its CA, only a new client certificate makes an update restart a workload. */
function keepsOldCertificate(client: VisibleClient): boolean {
  const roles = client.leaves.map(({ alias }) => roleOf(alias));
  return keepsOldFiles(client) || (roles.length > 0 && !roles.includes("client"));
}

/** The client may still have a certificate from elsewhere, which the preview does not read. */
async function lacksOurCertificate(client: VisibleClient): Promise<boolean> {
  return client.leaves.length === 0 && usesTls(client);
}

function schemeCauses(planning: Planning, { pods }: Observation): Cause[] {
  const {
    previous,
    request: { spec },
  } = planning;
  const wanted = finalStage(spec).client;
  if (wanted === "bridge" || pods.every(({ annotations }) => (stageOf(annotations)?.client ?? wanted) === wanted))
    return [];
  if (wanted === "plain")
    return [
      {
        kind: "scheme",
        change: "members stop serving TLS",
        victims: "clients that use https:// or mount the certificates",
        fix: `keep ${keyName("tls")}, with \`${keyName("tls.client.alsoPlaintext")}: true\`, until they have moved to http:// and mount no certificate`,
        hits: usesTls,
        proves: async (client) => client.needsOurFiles || (await client.endpoints()).some((each) => each.usesTls),
        // Only now do they have a way to connect without TLS.
        entries: previous?.tls && !previous.tls.client.alsoPlaintext ? earlierEntries(planning) : [],
      },
    ];
  return [
    {
      kind: "scheme",
      change: "members stop serving plaintext",
      victims: "clients that use http://",
      fix: `set \`${keyName("tls.client.alsoPlaintext")}: true\` until they have moved to https://`,
      hits: usesPlaintext,
    },
  ];
}

async function caCauses(planning: Planning, trust: ComingTrust): Promise<Cause[]> {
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
  const hasMoved = ({ startedAt }: VisibleClient): boolean => !held || startedAt > createdAt(held);
  const revertsPause = previous?.tls?.pauseCAChange && classify(previous, cluster.spec).issuerChanged;
  return [
    {
      kind: "ca",
      change: `members stop trusting ${cas}`,
      victims: `clients with certificates from ${cas}`,
      fix: `${keep} until they have other certificates`,
      hits: wasListed ? lacksOurCertificate : keepsOldCertificate,
      proves: wasListed ? hasOnlyGone : hasMoved,
      entries: revertsPause ? undeclaredEntries(planning) : [],
      isUncertain: true,
    },
  ];
}

function authCauses({ liveTls, lastTls }: Observation, { tls }: EtcdSpec, cas: string): Cause[] {
  if (tls!.client.auth === "none" || ![liveTls, lastTls].some((each) => each?.client?.auth === "none")) return [];
  return [
    {
      kind: "auth",
      change: "members start requiring a client certificate",
      victims: "clients without a certificate",
      fix: `keep \`${keyName("tls.client.auth")}: none\` until they have one`,
      hits: lacksOurCertificate,
      proves: async (client) => (await certificatesOfPod(client, cas)).length === 0,
      isUncertain: true,
    },
  ];
}

/** `client.auth: verify` exists only on hosts. */
function commonNameCauses({ liveTls, cluster }: Observation, { tls }: EtcdSpec): Cause[] {
  const [before, after] = [liveTls?.client?.auth, tls!.client.auth];
  if (!cluster.signsIn || [before, after].sort().join() !== "required,verify") return [];
  const [change, victims] =
    after === "required"
      ? ["members start using the common name as the user", "HTTP gateway clients that have a common name"]
      : ["members stop using the common name as the user", "clients without a password"];
  const fix = `keep \`${keyName("tls.client.auth")}: ${before}\``;
  return [{ kind: "auth", change, victims, fix, hits: lacksOurCertificate, isUncertain: true }];
}

function nameCauses({ pods }: Observation, spec: EtcdSpec, cas: string): Cause[] {
  const { tls } = spec;
  const wanted = tls!.client.allowedNames;
  if (!wanted) return [];
  const lists = pods
    .filter(({ annotations }) => (stageOf(annotations)?.client ?? "plain") !== "plain")
    .map(({ annotations }) => allowedNamesOf(annotations));
  const isNew = lists.includes(undefined);
  const gone = [...new Set(lists.flatMap((names) => names ?? []))].filter((name) => !wanted.includes(name));
  if (!isNew && gone.length === 0) return [];
  // Only `tls.clients` certificates have an allowed name from the start. The others get one in this update.
  const lacksName = ({ leaves, keepsUp }: VisibleClient): boolean =>
    isNew &&
    !tls!.secrets &&
    !keepsUp &&
    leaves.some(({ alias }) => alias === "client" || alias === "metrics-exporter");
  const keepsOurName = (client: VisibleClient): boolean =>
    gone.includes(qualifiedClientName(spec)) && keepsOldFiles(client);
  const hasOtherNames = async (client: VisibleClient): Promise<boolean> => {
    const own = (await certificatesOfPod(client, cas)).map(({ leaf }) => namesAndKeyOf(leaf).names);
    return own.length > 0 && !admittedNames(spec, wanted).some((name) => own.some((names) => coversName(names, name)));
  };
  const fix = `add the names of their certificates to \`${keyName("tls.client.allowedNames")}\``;
  return [
    {
      kind: "names",
      change: isNew ? "members start checking client names" : `members stop admitting ${gone.join(", ")}`,
      victims: "clients whose certificate has no allowed name",
      fix,
      fixFor: (pods) =>
        pods.some(({ leaves }) => leaves.length > 0)
          ? `first give them certificates of \`${keyName("tls.clients")}\``
          : undefined,
      hits: async (client) => (await lacksOurCertificate(client)) || lacksName(client) || keepsOurName(client),
      // Taking a name off the list removes that client.
      proves: async (client) => lacksName(client) || keepsOurName(client) || (isNew && (await hasOtherNames(client))),
      isUncertain: true,
    },
  ];
}

/** An entry has no common name so that it can use the HTTP gateway. */
function gatewayCauses(planning: Planning, { pods }: Observation): Cause[] {
  const { tls } = planning.request.spec;
  if (!tls!.client.allowedNames || pods.every(({ annotations }) => allowedNamesOf(annotations))) return [];
  const earlier = earlierEntries(planning);
  const entries = (tls!.clients ?? []).flatMap(({ alias, commonName }) =>
    !commonName && earlier.includes(alias) ? alias : [],
  );
  return [
    {
      kind: "gateway",
      change: "a list of allowed names turns etcd's HTTP gateway off",
      victims: "HTTP gateway clients",
      fix: `keep \`${keyName("tls.client.allowedNames")}: any\` as long as they use the gateway`,
      hits: ({ leaves }) => leaves.some(({ alias }) => entries.includes(alias)),
      entries,
      isUncertain: true,
      isOnlyForPods: true,
    },
  ];
}
