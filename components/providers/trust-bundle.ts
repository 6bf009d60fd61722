import { same, trustBundleName } from "../../config";
import {
  awaitOwnIssuer,
  Cluster,
  early,
  extendTrust,
  idleFindings,
  isTrustDue,
  markInstance,
  previewTrust,
  readBundle,
  releaseTrustBundle,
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
  /** Identifies this instance of the resource. Absent in the state of earlier releases. */
  instance?: string;
  /** Outputs, as in `TrustOutcome`. */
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
    const bundle = early(readBundle({ ports, spec: news.spec }));
    const { plan, settled, unfinished, isProvisional, ...part } = await previewTrust(
      ports,
      await requestOf(ports, olds, news, session),
    );
    const present = (await bundle) !== undefined;
    const found = { present, unfinished, expected: isProvisional ? olds.expected : settled && trustRevision(settled) };
    const isDue = isTrustDue(olds, { ...news, ...found, isProvisional });
    const idle = { ...idleFindings(part), isIdle: true };
    const { lockouts } = isDue ? part : idle;
    session.firstHalf = isDue ? { ...part, previous: olds.spec } : idle;
    // An update runs these steps before it checks Rollout, whose warning would come too late.
    if (!news.dryRun) announce(ports, session, news, { steps: isDue ? part.steps : [], lockouts }, []);
    return {
      plan: isDue ? plan : [],
      ...found,
      ...(isProvisional && (isDue || olds.isProvisional) && { isProvisional }),
    };
  },

  async checkReadOnly(ports, olds, news, session) {
    // For a read-only account, Rollout plans both halves.
    const present = (await readBundle({ ports, spec: news.spec })) !== undefined;
    const unfinished = !same(olds.spec?.tls?.secrets, news.spec.tls?.secrets);
    const found = { plan: [], present, unfinished, isProvisional: olds.isProvisional };
    session.keepsTrust = !isTrustDue(olds, { ...news, ...found });
    return found;
  },

  diff: isTrustDue,

  async apply(ports, olds, news, session) {
    const outcome = await extendTrust(ports, {
      ...(await requestOf(ports, olds, news, session)),
      startsOver: session.firstHalf?.startsOver,
      holder,
      staleTokens: session.firstHalf?.staleTokens,
    });
    session.firstRecord = outcome;
    const configMap = { kind: "ConfigMap", namespace: news.spec.namespace, name: trustBundleName(news.spec) } as const;
    const instance = await markInstance(ports, configMap, olds.instance);
    return { present: true, unfinished: false, ...outcome, instance };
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
  { spec, owner, ca, caKey, createsNoObjects }: TrustInputs,
  session: Session,
): Promise<TrustRequest> {
  const previous = await withLiveBackupClaim(new Cluster(ports, spec), olds.spec, session.remakesBackupClaim);
  const createsCaKey = isUnknown(caKey);
  const { isUnrecorded } = session;
  return { spec, ...claimOf(olds, { owner }), ca: ifKnown(ca), createsCaKey, createsNoObjects, previous, isUnrecorded };
}
