import { keyName, type LeafAlias, roleOf } from "../../../config";
import type { VisibleClient } from "../../applications";

/** A change that locks some clients out. The text fields are clauses of the refusal and of the plan. */
export interface Cause {
  kind:
    | "scheme"
    | "ca"
    | "auth"
    | "names"
    | "gateway"
    | "protocol"
    | `${"secret" | "revocation" | "certificate" | "user" | "flag" | "network"}/${string}`;
  change: string;
  /** Summaries use this without `change`, so it must make sense on its own. */
  victims: string;
  /** Replaces the default summary in the plan, which says that the victims lose access. */
  summary?: string;
  fix: string;
  /** Replaces the summary if no known client is affected. */
  otherwise?: string;
  /** A better fix, if there is one, for the pods and the entries that are known to lose access. */
  fixFor?: ((pods: VisibleClient[], entries: LeafAlias[]) => string | undefined) | undefined;
  hits(client: VisibleClient): boolean | Promise<boolean>;
  /** Narrows `hits` to the pods for which the update stops. It must be false once the user has followed `fix`. */
  proves?: Cause["hits"] | undefined;
  /** The entries of `tls.clients` whose applications lose access, wherever they run. */
  entries?: LeafAlias[] | undefined;
  /** Whether an entry counts only if no pod reads its Secret. */
  isJudgedByPods?: true;
  /** Whether every client loses access, in a cluster that is known to have some. */
  hitsAll?: boolean;
  /** Whether the config takes access from these clients by name, so that they need no acceptance. */
  isAsked?: boolean;
  /** What the user must do for them after the update. */
  afterwards?: string | undefined;
  /** Whether a pod that `hits` matches might still keep its access. */
  isUncertain?: boolean;
  /** The condition for the lockout. Set only if nothing suggests that it will happen. */
  onlyIf?: string | undefined;
  /** Whether the plan leaves it out unless it affects a pod or an entry. */
  isOnlyForPods?: true;
}

export function usesOurFiles({ leaves, readsBundle }: VisibleClient): boolean {
  return leaves.length > 0 || readsBundle;
}

export async function usesTls(client: VisibleClient): Promise<boolean> {
  return usesOurFiles(client) || (await client.endpoints()).some((endpoint) => endpoint.usesTls);
}

export async function usesPlaintext(client: VisibleClient): Promise<boolean> {
  return (await client.endpoints()).some((endpoint) => !endpoint.usesTls);
}

export function keepsOldFiles(client: VisibleClient): boolean {
  return usesOurFiles(client) && !client.keepsUp;
}

/** While the server keeps its CA, only a new client certificate makes an update restart a workload. */
export function keepsOldCertificate(client: VisibleClient): boolean {
  const roles = client.leaves.map(({ alias }) => roleOf(alias));
  return keepsOldFiles(client) || (roles.length > 0 && !roles.includes("client"));
}

/** The client may still have a certificate from elsewhere, which the preview does not read. */
export async function lacksOurCertificate(client: VisibleClient): Promise<boolean> {
  return client.leaves.length === 0 && usesTls(client);
}

export async function isClient(client: VisibleClient): Promise<boolean> {
  return usesOurFiles(client) || (await client.endpoints()).length > 0;
}

/**
 * A `hits` function for things that a pod does not reveal, such as the features of its TLS library. Naming every client
 * instead would make a policy block every such update.
 */
export function cannotTell(): boolean {
  return false;
}

/** Replaces the advice to pause if the key is set already, and has no effect. */
export function cannotPause(fix: string): Pick<Cause, "fix" | "fixFor"> {
  return {
    fix: `${fix}: this update cannot pause, despite \`${keyName("tls.pauseCAChange")}\``,
    fixFor: undefined,
  };
}
