import { readOnlyPorts } from "../../rollout";
import { isReadOnlyPreview } from "./account";
import type { CommonInputs, Methods } from "./base";
import type { ProviderPorts } from "./ports";

export type KubeCheck<I extends CommonInputs> = Methods<I, ProviderPorts>["check"];

export interface KubeMethods<I extends CommonInputs> extends Methods<I, ProviderPorts> {
  /** The check in the preview of an account that may only read. It gets `readOnlyPorts`. Default: `check`. */
  checkReadOnly?: KubeCheck<I>;
}

/** The methods with something around each of their checks. */
export function aroundChecks<I extends CommonInputs>(
  { check, checkReadOnly = check, ...methods }: KubeMethods<I>,
  around: (check: KubeCheck<I>) => KubeCheck<I>,
): KubeMethods<I> {
  return { ...methods, check: around(check), checkReadOnly: around(checkReadOnly) };
}

/** Chooses the check that suits the account. */
export function forReaders<I extends CommonInputs>(methods: KubeMethods<I>): Methods<I, ProviderPorts> {
  const { check, checkReadOnly = check } = methods;
  return {
    ...methods,
    async check(ports, olds, news, session) {
      const namespace = (news.spec as { namespace: string } | undefined)?.namespace ?? (news.namespace as string);
      return (await isReadOnlyPreview(ports, news, namespace, session))
        ? checkReadOnly(readOnlyPorts(ports), olds, news, session)
        : check(ports, olds, news, session);
    },
  };
}
