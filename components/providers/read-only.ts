import { readOnlyPorts } from "../../rollout";
import { isReadOnlyPreview } from "./account";
import type { CommonInputs, Methods } from "./base";
import type { ProviderPorts } from "./ports";

/** In the preview of an account that may only read, the check gets ports with `isReadOnly`. */
export function forReaders<I extends CommonInputs>(methods: Methods<I, ProviderPorts>): Methods<I, ProviderPorts> {
  return {
    ...methods,
    async check(ports, olds, news, session) {
      const namespace = (news.spec as { namespace: string } | undefined)?.namespace ?? (news.namespace as string);
      const isReadOnly = await isReadOnlyPreview(ports, news, namespace, session);
      return methods.check(isReadOnly ? { ...readOnlyPorts(ports), isReadOnly } : ports, olds, news, session);
    },
  };
}
