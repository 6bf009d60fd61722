import { issuesNothingNew, trustBundleName } from "../../config";
import {
  assumedTrust,
  awaitOwnIssuer,
  Cluster,
  extendTrust,
  idleFindings,
  isTrustDue,
  markInstance,
  previewFirstHalf,
  printWarnings,
  type RevocationRecord,
  readBundle,
  releaseTrustBundle,
  type SecretVersions,
  type TrustRequest,
  withLiveBackupClaim,
} from "../../engine";
import { trustRevision } from "../../manifests";
import { holder } from "./access";
import { announce } from "./announce";
import { type AwaitingInputs, claimOf, ifKnown, isUnknown, pendingPrerequisites } from "./base";
import type { ProviderPorts } from "./ports";
import type { KubeMethods } from "./read-only";
import type { Session } from "./session";
import { awaitValidity } from "./validity";

interface TrustInputs extends AwaitingInputs {
  owner: string;
  /** The cluster's own CA, PEM. */
  ca?: string;
  /** Identifies its key. */
  caKey?: string;
  /** The copy that Membership has stored. */
  lastRevocations?: RevocationRecord;
  /** The versions of the users' Secrets that Authentication has stored. */
  lastPasswords?: SecretVersions;
  /** Set by `check`, as are the fields below: the plan for the trust bundle. */
  plan?: string[];
  /** Revision of the final trust bundle, if a preview can know it. */
  expected?: string;
  /** Whether the ConfigMap exists. */
  present?: boolean;
  /** Whether some members do not trust all CAs of the bundle yet. */
  unfinished?: boolean;
  /** Whether `settled` was computed while an issuer could not be queried, so that it keeps every CA. */
  isProvisional?: boolean | undefined;
  /** Identifies this instance of the resource. */
  instance?: string;
  /** Outputs, as in `TrustOutcome`. `settled` is the stored name of `finalCas`. */
  caBundle?: string;
  settled?: string;
}

/** Adds new CAs to the trust bundle of all members before these CAs issue any certificate. */
export const trustBundle: KubeMethods<TrustInputs> = {
  id: ({ spec }) => `${spec.namespace}/${trustBundleName(spec)}`,

  async check(ports, olds, news, session) {
    // Rollout reports the missing prerequisites.
    if ((await pendingPrerequisites(ports, news)).length > 0) return { present: false };
    if (!news.dryRun) await awaitOwnIssuer(new Cluster(ports, news.spec));
    await awaitValidity(ports, { news: [news.ca], olds: [olds.ca], key: "tls.ca.generation", dryRun: news.dryRun });
    const request = await requestOf(ports, olds, news, session);
    const { plan, isDue, facts, ...part } = await previewFirstHalf(ports, request, olds, news.ca);
    session.firstHalf = isDue ? { ...part, previous: olds.spec } : { ...idleFindings(part), isIdle: true };
    // An update runs these steps before it checks Rollout, whose warning would come too late.
    if (!news.dryRun) printWarnings(ports.report, { steps: part.steps, lockouts: part.lockouts }, false);
    announce(session, news, { steps: part.steps, lockouts: [] });
    const { present, unfinished, expected, isProvisional } = facts;
    const storesProvisional = isProvisional && (isDue || olds.isProvisional);
    // `diff` gets the outputs, which still list a client that was removed without this resource running.
    const isBack = olds.spec !== undefined && !issuesNothingNew(olds.spec, news.spec);
    return { plan, present, unfinished: unfinished || isBack, expected, ...(storesProvisional && { isProvisional }) };
  },

  async checkReadOnly(ports, olds, news, session) {
    const found = await assumedTrust(new Cluster(ports, news.spec), olds);
    session.keepsTrust = !isTrustDue(olds, { ...news, ...found });
    return { plan: [], ...found };
  },

  diff: isTrustDue,

  async apply(ports, olds, news, session) {
    const { finalCas, ...outcome } = await extendTrust(ports, {
      ...(await requestOf(ports, olds, news, session)),
      startsOver: session.firstHalf?.startsOver,
      previousOfFirstHalf: session.firstHalf?.previous,
      holder,
      staleTokens: session.firstHalf?.staleTokens,
    });
    session.firstRecord = outcome;
    const configMap = { kind: "ConfigMap", namespace: news.spec.namespace, name: trustBundleName(news.spec) } as const;
    const instance = await markInstance(ports, configMap, olds.instance);
    return { present: true, unfinished: false, ...outcome, settled: finalCas, instance };
  },

  /** Reads the ConfigMap, so that a refresh shows if another client changed it. */
  async read(ports, outputs) {
    const caBundle = await readBundle({ ports, spec: outputs.spec });
    return caBundle === undefined ? undefined : { ...outputs, caBundle, revision: trustRevision(caBundle) };
  },

  // A bundle equal to `settled` is not drift: Rollout drops the old CAs after this resource has run.
  drifted: (outputs, { caBundle }) => caBundle !== outputs.caBundle && caBundle !== outputs.settled,

  delete: (ports, { spec, instance }) => releaseTrustBundle(ports, spec, instance),
};

/** A preview does not know a CA that the update creates. */
async function requestOf(
  ports: ProviderPorts,
  olds: Partial<TrustInputs>,
  { spec, owner, ca, caKey, createsNoObjects, lastRevocations: revocations, lastPasswords: passwords }: TrustInputs,
  session: Session,
): Promise<TrustRequest> {
  const previous = await withLiveBackupClaim(new Cluster(ports, spec), olds.spec, session.remakesBackupClaim);
  const createsCaKey = isUnknown(caKey);
  const { isUnrecorded } = session;
  return {
    spec,
    ...claimOf(olds, { owner }),
    ca: ifKnown(ca),
    createsCaKey,
    createsNoObjects,
    previous,
    isUnrecorded,
    revocations,
    passwords,
  };
}
