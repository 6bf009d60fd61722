import type { VisibleClient } from "../../applications";

/** A change that some clients do not survive. The texts are clauses of its warning. */
export interface Cause {
  kind:
    | "scheme"
    | "ca"
    | "auth"
    | "names"
    | "protocol"
    | `${"secret" | "certificate" | "user" | "flag" | "network"}/${string}`;
  change: string;
  /** Summaries have it without `change`, so it must not refer to that. */
  victims: string;
  /** For the plan, if it is not that the victims lose access. */
  summary?: string;
  fix: string;
  /** If pods of the namespace have a better way. */
  fixForPods?: string | undefined;
  hits(client: VisibleClient): boolean | Promise<boolean>;
  /** Whether a pod that it hits may keep its access. */
  isUncertain?: boolean;
  /** What it would take, if nothing suggests that it will happen. */
  onlyIf?: string | undefined;
  /** Whether it concerns no client that the preview cannot see. */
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

/** For what no pod shows, such as the abilities of its TLS library. Naming every client would stop each such update at a policy. */
export function cannotTell(): boolean {
  return false;
}
