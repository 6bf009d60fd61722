import { keyName } from "../../../config";
import type { VisibleClient } from "../../applications";

/** A change that locks some clients out. The text fields are clauses of the warning. */
export interface Cause {
  kind:
    | "scheme"
    | "ca"
    | "auth"
    | "names"
    | "protocol"
    | `${"secret" | "revocation" | "certificate" | "user" | "flag" | "network"}/${string}`;
  change: string;
  /** Summaries use this without `change`, so it must make sense on its own. */
  victims: string;
  /** Replaces the default summary in the plan, which says that the victims lose access. */
  summary?: string;
  fix: string;
  /** A better fix, if there is one, for these pods in the namespace. */
  fixForPods?: ((hit: VisibleClient[]) => string | undefined) | undefined;
  hits(client: VisibleClient): boolean | Promise<boolean>;
  /** Whether a pod that `hits` matches might still keep its access. */
  isUncertain?: boolean;
  /** The condition for the lockout. Set only if nothing suggests that it will happen. */
  onlyIf?: string | undefined;
  /** Whether only the pods that the preview can see are affected. */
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
export function cannotPause(fix: string): Pick<Cause, "fix" | "fixForPods"> {
  return {
    fix: `${fix}: this update cannot pause, despite \`${keyName("tls.pauseCAChange")}\``,
    fixForPods: undefined,
  };
}
