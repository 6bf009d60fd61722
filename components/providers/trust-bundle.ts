import { issuesNothingNew, trustBundleName } from "../../config";
import { firstHalf, prerequisites, type RevocationRecord, type SecretVersions } from "../../engine/driver";
import { trustRevision } from "../../manifests";
import { holder } from "./access";
import { announce } from "./announce";
import { type AwaitingInputs, claimOf, ifKnown, isUnknown } from "./base";
import type { KubeMethods } from "./read-only";
import type { Session } from "./session";

/** The inputs that Rollout has, too. */
export interface HalfInputs extends AwaitingInputs {
  /** The stack that owns the cluster, from Identity. */
  owner: string;
  /** The cluster's own CA, PEM. */
  ca?: string;
  /** Identifies the private key of that CA. */
  caKey?: string;
  /** The copy that Membership has stored. */
  lastRevocations?: RevocationRecord;
  /** The versions of the users' Secrets that Authentication has stored. */
  lastPasswords?: SecretVersions;
}

interface TrustInputs extends HalfInputs, Omit<firstHalf.Facts, "ca"> {
  /** Set by `check`, as are the facts: the plan for the trust bundle. */
  plan?: string[];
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
    if ((await prerequisites.pending(ports, news)).length > 0) return { present: false };
    const mode = { ca: news.ca, isPreview: news.dryRun };
    const { plan, isDue, facts, ...part } = await firstHalf.check(ports, requestOf(olds, news, session), olds, mode);
    const { steps, notes, warnings, lockouts, isRepair } = part;
    session.firstHalf = isDue
      ? { ...part, previous: olds.spec }
      : { steps, notes, warnings, lockouts, isRepair, isIdle: true };
    announce(session, news, { steps, lockouts });
    const { present, unfinished, expected, isProvisional } = facts;
    const storesProvisional = isProvisional && (isDue || olds.isProvisional);
    // `diff` gets the outputs, which still list a client that was removed without this resource running.
    const isBack = olds.spec !== undefined && !issuesNothingNew(olds.spec, news.spec);
    return { plan, present, unfinished: unfinished || isBack, expected, ...(storesProvisional && { isProvisional }) };
  },

  async checkReadOnly(ports, olds, news, session) {
    const found = await firstHalf.assume(ports, news.spec, olds);
    session.keepsTrust = !firstHalf.isDue(olds, { ...news, ...found });
    return { plan: [], ...found };
  },

  diff: firstHalf.isDue,

  async apply(ports, olds, news, session) {
    const { finalCas, ...outcome } = await firstHalf.run(ports, {
      ...requestOf(olds, news, session),
      startsOver: session.firstHalf?.startsOver,
      previousOfFirstHalf: session.firstHalf?.previous,
      holder,
      staleTokens: session.firstHalf?.staleTokens,
    });
    session.firstRecord = outcome;
    const instance = await firstHalf.mark(ports, news.spec, olds.instance);
    return { present: true, unfinished: false, ...outcome, settled: finalCas, instance };
  },

  /** Reads the ConfigMap, so that a refresh shows if another client changed it. */
  async read(ports, outputs) {
    const caBundle = await firstHalf.readBundle({ ports, spec: outputs.spec });
    return caBundle === undefined ? undefined : { ...outputs, caBundle, revision: trustRevision(caBundle) };
  },

  // A bundle equal to `settled` is not drift: Rollout drops the old CAs after this resource has run.
  drifted: (outputs, { caBundle }) => caBundle !== outputs.caBundle && caBundle !== outputs.settled,

  delete: (ports, { spec, instance }) => firstHalf.release(ports, spec, instance),
};

/** A preview does not know a CA that the update creates. */
function requestOf(
  olds: Partial<TrustInputs>,
  news: TrustInputs,
  { isUnrecorded, remakesBackupClaim }: Session,
): firstHalf.Request {
  const { spec, owner, ca, caKey, createsNoObjects, lastRevocations: revocations, lastPasswords: passwords } = news;
  return {
    spec,
    ...claimOf(olds, { owner }),
    ca: ifKnown(ca),
    createsCaKey: isUnknown(caKey),
    createsNoObjects,
    awaits: news.dryRun && news.awaits,
    previous: olds.spec,
    remakesBackupClaim,
    isUnrecorded,
    revocations,
    passwords,
  };
}
