import { access } from "../../engine/driver";
import { isReadOnlyPreview } from "./account";
import type { CommonInputs, Methods } from "./base";
import type { ProviderPorts } from "./ports";

export type KubeCheck<I extends CommonInputs> = Methods<I, ProviderPorts>["check"];

export interface KubeMethods<I extends CommonInputs> extends Methods<I, ProviderPorts> {
  /** Replaces `check` in a preview by a read-only account. It gets `readOnlyPorts`. Default: `check`. */
  checkReadOnly?: KubeCheck<I>;
}

/** Wraps both `check` and `checkReadOnly` with `around`. */
export function aroundChecks<I extends CommonInputs>(
  { check, checkReadOnly = check, ...methods }: KubeMethods<I>,
  around: (check: KubeCheck<I>) => KubeCheck<I>,
): KubeMethods<I> {
  return { ...methods, check: around(check), checkReadOnly: around(checkReadOnly) };
}

/** Uses `checkReadOnly` in a preview by a read-only account, and `check` otherwise. */
export function forReaders<I extends CommonInputs>(methods: KubeMethods<I>): Methods<I, ProviderPorts> {
  const { check, checkReadOnly = check } = methods;
  return {
    ...methods,
    async check(ports, olds, news, session) {
      const namespace = (news.spec as { namespace: string } | undefined)?.namespace ?? (news.namespace as string);
      return (await isReadOnlyPreview(ports, news, namespace, session))
        ? checkReadOnly(access.readOnlyPorts(ports), olds, news, session)
        : check(ports, olds, news, session);
    },
  };
}
