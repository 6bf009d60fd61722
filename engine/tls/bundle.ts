import type { EtcdSpec, IssuerRef } from "../../config";
import { certificateOf } from "../../config";
import { type Action, hasTlsMembers, type State, type Update } from "../action";
import {
  type ComingLeaves,
  connectionProblems,
  refreshApplications,
  rootWarnings,
  type TrustChange,
} from "../certificates";
import {
  FatalError,
  isOnKubernetes,
  type KubeCluster,
  readEarly,
  readTrustedCas,
  refuse,
  writeBundle,
} from "../cluster";
import type { PlanStep } from "../plan";
import {
  currentCa,
  findFinalCas,
  type IssuerOutage,
  isAmong,
  issuerPath,
  issuersOf,
  learnCa,
  peekIssuer,
  readGiven,
  toleratedOutages,
} from "../sources";
import type { Trust } from "../x509";
import { casNotIn, subjectsIn, unionOfKnown, withoutExpired } from "../x509";
import { assumedCas } from "./assumed-cas";
import { bundleSizeProblems } from "./bundle-size";
import { predictCas } from "./predicted-cas";

/** Finds the CAs of a spec's certificates. Undefined if a preview cannot know them. */
export const discoverCas: Action<EtcdSpec, Trust | undefined> = {
  keepsState: true,
  sharesReads: true,
  readOnly: assumedCas,

  async plan(planning, spec) {
    const { cluster, request, previous } = planning;
    const [outages, { trust: found, warnings }] = await Promise.all([
      toleratedOutages(cluster.withSpec(spec)),
      predictCas(cluster.withSpec(spec), request, previous),
    ]);
    const trust = found && (await despite(outages, planning, found));
    warnings.push(...(await proveTrust(planning, spec, trust)));
    const mayRestart = trust === undefined && hasTlsMembers((await planning.live()).observation);
    const asked = issuersOf(spec).filter((issuer) => !isAmong(outages, issuer));
    const steps = asked.map((issuer): PlanStep => ({ kind: "ask-issuer", issuer, mayRestart }));
    return { steps, warnings, notes: mayRestart ? [UNKNOWN_CA] : [], result: trust };
  },

  async run(running, spec) {
    const cluster = running.cluster.withSpec(spec);
    const further = (await readTrustedCas(cluster)).join("\n");
    const probes: ComingLeaves = {};
    const outages = await toleratedOutages(cluster);
    const found = await findFinalCas(cluster, running.request.ca, async (ref, issuing) => {
      if (isAmong(outages, ref)) return currentCa(issuing, ref);
      const ca = await learnCa(issuing, ref, further, ({ alias, commonName }, material) => {
        if (alias === "server" || alias === "client")
          probes[alias] = { path: issuerPath(spec, ref), material, commonName };
      });
      readAheadOfProofs(issuing, ref);
      running.journal.note({ kind: "ask-issuer", issuer: ref }, "CertificateSynced");
      return ca;
    });
    if (!found)
      throw new FatalError(
        "ETCD_PARTIAL_UPDATE",
        `${spec.namespace}/${spec.name}: the cluster's own CA was not created`,
      );
    const trust = await despite(outages, running, found);
    const warnings = await proveTrust(running, spec, trust, probes);
    // A preview that knew the CAs has already warned.
    if (warnings.length > 0 && !(await predictCas(cluster, running.request, running.previous)).trust)
      for (const warning of warnings) cluster.ports.report.warn?.(warning);
    return trust;
  },
};

/** Sends together what the checks of the new CA read one after another. */
function readAheadOfProofs(cluster: KubeCluster, ref: IssuerRef): void {
  const { ports, platform, spec } = cluster;
  readEarly(ports, () => [
    cluster.withSpec(spec).loadCredentials(),
    platform.certificates.mounted?.(spec, []),
    peekIssuer(ports, spec.namespace, ref),
  ]);
}

/** An unavailable issuer may come back with any CA in the trust bundle, so keep them all. */
async function despite(outages: IssuerOutage[], update: Update, trust: Trust): Promise<Trust> {
  if (outages.length === 0) return trust;
  const current = withoutExpired((await update.live()).bundle?.pem, update.cluster.ports.clock.now());
  return { ...trust, pem: unionOfKnown(current, trust.pem)! };
}

export const setBundle: Action<Trust> = {
  sharesReads: true,
  readOnly: "plan",
  plan: async (planning, bundle) => ({
    steps: bundleSteps(await planning.look(), bundle),
    after: { bundle, lacksBundle: false },
  }),

  async run(running, bundle) {
    const state = await running.look();
    const steps = bundleSteps(state, bundle);
    // Calls that trust other CAs need new connections.
    const { cluster, pods } = state.observation;
    if (steps.length > 0 && hasTlsMembers(state.observation))
      cluster.trusting(bundle.pem!).connect(pods.filter(({ ready }) => ready));
    // Tools such as Reloader restart the members for any change of the ConfigMap. A host that is down shows no revision.
    const prunes = steps.length > 0 && isOnKubernetes(cluster);
    await writeBundle(running.cluster, bundle.pem!, prunes ? state.observation : undefined);
    if (steps.length > 0) await refreshApplications(running.cluster);
    for (const step of steps) running.journal.note(step, "CertificateSynced");
  },
};

/**
 * Recreates the trust bundle if somebody has deleted it. Without it no member can start, and the update would not know
 * what the members trust.
 */
export async function restoreBundle(update: Update): Promise<void> {
  const { bundle, lacksBundle } = await update.look();
  if (bundle && lacksBundle) await update.do(setBundle, bundle);
}

/** The note for a preview that cannot see the issuer's CA. */
const UNKNOWN_CA =
  "the preview cannot tell whether the issuer has a new CA. If it does, the members restart twice: to trust the new CA, and to drop the old one";

function bundleSteps(state: Pick<State, "bundle" | "lacksBundle">, bundle: Trust): PlanStep[] {
  const live = state.lacksBundle ? undefined : state.bundle;
  const [before, after] = [subjectsIn(live), subjectsIn(bundle)];
  const added = casNotIn(bundle, live).map(
    ({ subject }): PlanStep => ({ kind: "add-ca", subject, isRenewed: before.includes(subject) }),
  );
  const dropped = casNotIn(live, bundle).map((ca, _, gone): PlanStep => {
    const { subject, validUntil = 0 } = ca;
    const hasOther = after.includes(subject) || gone.some((other) => other !== ca && other.subject === subject);
    return { kind: "drop-ca", subject, ...(hasOther && { validUntil }) };
  });
  return [...added, ...dropped];
}

/**
 * Throws `Refusal` if these CAs do not fit, or if the engine could not connect to the members during the move to them.
 * Returns warnings about other clients. `probes` are the test certificates that the issuers have signed.
 */
async function proveTrust(
  update: Update,
  spec: EtcdSpec,
  trust: Trust | undefined,
  probes: ComingLeaves = {},
): Promise<string[]> {
  const cluster = update.cluster.withSpec(spec);
  if (trust) refuse(await bundleSizeProblems(update, trust));
  // On hosts, the certificates are arguments, and are tested before the update begins.
  if (!trust?.pem || !isOnKubernetes(cluster)) return [];
  const [{ observation, bundle }, given] = await Promise.all([update.live(), givenLeaves(cluster)]);
  const served = hasTlsMembers(observation) && certificateOf(observation.liveTls, "server");
  const change: TrustChange = {
    casPath: "etcd:tls.trustedCAs",
    finalCas: trust.pem,
    leaves: { ...given, ...probes },
    live: served && bundle?.pem ? { bundle: bundle.pem, server: () => cluster.secret(served.secretName) } : undefined,
  };
  refuse(await connectionProblems(cluster.ports.tls, change));
  return rootWarnings(change, trust.server);
}

async function givenLeaves(cluster: KubeCluster): Promise<ComingLeaves> {
  const aliases = (["server", "client"] as const).filter((alias) => cluster.spec.tls?.secrets?.[alias]);
  const read = aliases.map(async (alias) => [
    alias,
    { path: `etcd:tls.secrets.${alias}`, material: await readGiven(cluster, alias) },
  ]);
  return Object.fromEntries(await Promise.all(read));
}
