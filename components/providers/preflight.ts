import { CodedError, keyName, same, withCode } from "../../config";
import type { WorkloadPlace } from "../../engine/ports";
import { configuredAccess } from "./access";
import type { CommonInputs } from "./base";
import type { ProviderPorts } from "./ports";
import { type ProviderRef, type Route, replacesObjects, reroutedText, routeOf, STOPPED } from "./route";
import type { Command } from "./session";

/** What the first resource of a component checks before Pulumi may plan any of its Kubernetes objects. */
export interface Preflight {
  /** Whether a preview replaces the Namespace resource that the `namespace` argument comes from. */
  replacesNamespace?: boolean;
  /** The URNs of Namespaces that Pulumi might delete with the component in them. `check` removes it from the inputs. */
  unprovenNamespaces?: string[];
  /** The explicit provider. `check` sets the fields below. */
  via?: ProviderRef;
  route?: Route;
  /** Why the program must stop. Unlike a failed check, this lets the state record the new route. */
  stop?: string;
  /** See `findFailedWrites`. */
  failedWrites?: string[] | undefined;
}

type Inputs = Partial<CommonInputs> & Preflight & { place?: WorkloadPlace };

/**
 * Stops a provider change that would make Pulumi replace every object. Pulumi does that only in the update that
 * replaces the provider, and again in the update that reverts it. A provider with a new name is compared with the old
 * one in every update.
 */
export async function checkRoute(
  olds: Inputs,
  news: Inputs,
  existsHere: () => Promise<unknown>,
  { passedRoutes: passed }: Command,
): Promise<Preflight> {
  const route = routeOf(news.connection ?? configuredAccess(), news.via);
  const before = olds.route ?? (olds.connection && routeOf(olds.connection));
  if (olds.stop && same(olds.route, route)) passed.add(JSON.stringify(route));
  if (!before || !replacesObjects(before, route)) return { route };
  const isRenamed = olds.route !== undefined && before.provider?.urn !== route.provider?.urn;
  if (!isRenamed && passed.has(JSON.stringify(route))) return { route };
  if (!news.dryRun && !isRenamed) return { route, stop: withCode("ETCD_PROVIDER_CHANGED", STOPPED) };
  // Later checks distinguish a wrong context from a cluster that is being recreated.
  if (news.dryRun && !(await existsHere())) return { route };
  throw new CodedError("ETCD_PROVIDER_CHANGED", reroutedText(route));
}

/**
 * Refuses two clusters with the same name and namespace whose providers point to the same Kubernetes cluster, which the
 * program cannot detect.
 */
export function claimPlace(
  { server }: ProviderPorts,
  { namespace, name }: WorkloadPlace,
  news: Inputs,
  { declared }: Command,
): void {
  if (server === undefined) return;
  const own = { urn: news.resourceUrn, place: `${namespace}/${name}`, server, kubeSystem: news.connection?.kubeSystem };
  const others = declared.filter(({ urn, place }) => urn !== own.urn && place === own.place);
  if (
    others.some((each) =>
      each.kubeSystem && own.kubeSystem ? each.kubeSystem === own.kubeSystem : each.server === server,
    )
  )
    throw new CodedError(
      "ETCD_NAME_IN_USE",
      `${keyName("name")} = "${name}": this program declares two clusters with this name in namespace ${namespace}, and their providers lead to the same Kubernetes cluster. Correct the context of one provider, or change a name`,
    );
  declared.push(own);
}
