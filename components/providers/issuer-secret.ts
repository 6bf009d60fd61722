import { CodedError, movedCaProblem, same, withoutCode } from "../../config";
import { type ExistingObjects, issuer as engine, Refusal, releaseIssuedSecret } from "../../engine/driver";
import { renderOwnedIssuer } from "../../manifests";
import { ISSUER_LOSS } from "../state/deletable-namespace";
import { renamedText } from "../state/renamed";
import { type CommonInputs, ifKnown, isUnknown, type Methods } from "./base";
import type { Connection } from "./connection";
import { findFailedWrites } from "./failed-writes";
import { type HeldSecret, secretMethods } from "./held-secret";
import { assertNamespaceStays, namespaceRefusal } from "./namespace-deletion";
import type { ProviderPorts } from "./ports";
import { checkRoute, type Preflight } from "./preflight";
import type { Route } from "./route";

/** How the issuer's previous generation reached Kubernetes. `connection` is only set if it has no `route`. */
export interface FormerRoute extends Pick<Preflight, "route"> {
  secretName: string;
  connection?: Connection | undefined;
}

interface IssuerInputs extends HeldSecret, Preflight, engine.Declared {
  /** The URN under which the state has this issuer's key. */
  knownAs?: string;
  /** Present if the state has only other generations. `check` removes it from the inputs. */
  former?: FormerRoute;
  /** Set by `check`: the objects that Pulumi imports, or has imported. */
  existing?: ExistingObjects | undefined;
  /** Set by `check`: the objects that were deleted outside Pulumi. */
  drift?: string[];
  /** Set by `check`, for policies: the CA that is replaced because the issuer's name changes. */
  replaces?: string | undefined;
}

/**
 * Represents the Secret with the private key of an issuer's CA. All of the issuer's objects depend on it, so it is
 * checked before any of them changes, and the key is deleted last.
 */
export const issuerSecret = secretMethods<IssuerInputs>({
  async check(ports, olds, { path, stack, awaits, dryRun, ...news }, session) {
    if (stack !== undefined)
      await assertNamespaceStays({
        stack,
        namespace: news.namespace,
        urns: news.unprovenNamespaces,
        loss: ISSUER_LOSS,
      });
    const replaces = stack === undefined ? undefined : await findReplacedCa(ports, olds, news);
    const issuer = ifKnown(news.issuer);
    if (!issuer) return { replaces };
    const knownAs = ifKnown(news.knownAs);
    if (knownAs && olds.secretName === undefined)
      throw new CodedError("ETCD_NAME_IN_USE", renamedText(knownAs, news.resourceUrn, `-${issuer.generation}`));
    const last: Partial<IssuerInputs> =
      olds.secretName === undefined && ifKnown(news.former) ? { ...news.former } : olds;
    const key = (): Promise<unknown> =>
      ports.kube.get("v1", "Secret", news.namespace, last.secretName ?? news.secretName);
    const route = stack === undefined ? {} : await checkRoute(last, { ...news, dryRun }, key, session.command);
    if (route.stop) return route;
    if (news.replacesNamespace && (await key())) throw namespaceRefusal(news.namespace, ISSUER_LOSS);
    const isNew = olds.secretName !== news.secretName || olds.namespace !== news.namespace;
    const replacedSecret = last.secretName === news.secretName ? undefined : last.secretName;
    const request = { issuer, path, stack, isNew, replacedSecret, wasStopped: Boolean(olds.stop), awaits };
    const found = await engine.check(ports, olds, { ...request, isPreview: dryRun, recorded: news.recorded });
    const failedWrites = await findFailedWrites(ports, renderOwnedIssuer(issuer, stack), { ...news, dryRun }, session);
    return { ...route, ...found, failedWrites, replaces };
  },

  veto: (_outputs, { replacesNamespace, namespace }) =>
    isUnknown(replacesNamespace) ? namespaceRefusal(namespace, ISSUER_LOSS) : undefined,

  inputsWithoutPlan: ({ existing }) => ({ existing }),

  diff: (olds, { drift, stop, existing, route, failedWrites }) =>
    isOutdated(olds.route, route) ||
    (drift ?? failedWrites) !== undefined ||
    olds.stop !== stop ||
    !same(olds.existing, existing),

  delete: releaseIssuedSecret,
});

/** A new name or namespace gives the issuer a new key. Clusters can follow a new name, but not a new namespace alone. */
async function findReplacedCa(
  { kube, report }: ProviderPorts,
  olds: Partial<IssuerInputs>,
  news: HeldSecret,
): Promise<string | undefined> {
  const { issuer, namespace, secretName } = olds;
  if (!issuer || (namespace === news.namespace && secretName === news.secretName)) return undefined;
  if (!(await kube.get("cert-manager.io/v1", "Certificate", namespace, secretName!))) return undefined;
  if (secretName === news.secretName) throw new Refusal([withoutCode(movedCaProblem(issuer, news.namespace))]);
  report.plan([
    `the new name replaces the CA ${namespace}/${secretName}, whose key is deleted at the end of the update`,
  ]);
  return `the CA ${namespace}/${secretName}`;
}

/**
 * Whether the stored route must be updated. The next generation reads it from the outputs, which Pulumi writes only in
 * an update. New credentials do not count.
 */
function isOutdated(stored: Route | undefined, route: Route | undefined): boolean {
  const essence = ({ provider, cluster, identifier }: Route): unknown[] => [provider?.urn, cluster, identifier];
  return stored !== undefined && route !== undefined && !same(essence(stored), essence(route));
}

/** Guards the key of an `EtcdIssuer`: it depends on the issuer's objects, so Pulumi deletes it before any of them. */
export const issuerUse: Methods<CommonInputs & engine.NamedIssuer, ProviderPorts> = {
  id: ({ namespace, secretName }) => `${namespace}/${secretName}`,
  replacing: ["kind", "namespace", "secretName"],
  check: async () => ({}),
  diff: () => false,
  delete: engine.assertUnused,
};

/**
 * Stands between the CA's Certificate and its issuer. cert-manager records a warning for an issuer whose Secret does not
 * exist yet, and the Kubernetes provider would print it.
 */
export const issuedCa: Methods<CommonInputs & Omit<engine.NamedIssuer, "kind">, ProviderPorts> = {
  id: ({ namespace, secretName }) => `${namespace}/${secretName}`,
  check: async () => ({}),
  diff: (olds, news) => olds.namespace !== news.namespace || olds.secretName !== news.secretName,
  async apply(ports, _olds, news) {
    await engine.awaitCa(ports, news);
    return {};
  },
};
