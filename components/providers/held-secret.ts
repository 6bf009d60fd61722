import { type CertificateSecret, releaseIssuedSecret, secrets } from "../../engine/driver";
import type { CommonInputs } from "./base";
import type { ProviderPorts } from "./ports";
import { aroundChecks, type KubeMethods } from "./read-only";
import type { Session } from "./session";

/** Inputs of a resource that represents a certificate's Secret. */
export type HeldSecret = CommonInputs & CertificateSecret;

type SecretMethods<I extends HeldSecret> = Partial<KubeMethods<I>>;

/** Provider methods for a `HeldSecret`. The Secret is deleted only once no pod mounts it. */
export function secretMethods<I extends HeldSecret>({ apply, ...methods }: SecretMethods<I>): KubeMethods<I> {
  const all: KubeMethods<I> = {
    id: ({ namespace, secretName }) => `${namespace}/${secretName}`,
    replacing: ["namespace", "secretName", "certificateName"],
    check: async () => ({}),
    diff: () => false,
    delete: secrets.release,
    ...methods,

    /** Marks the Secret with this instance of the resource, so that an older instance does not delete it. */
    ...(apply && {
      async apply(ports: ProviderPorts, olds: Partial<I>, news: I, session: Session) {
        const outputs = await apply(ports, olds, news, session);
        const secret = { kind: "Secret", namespace: news.namespace, name: news.secretName } as const;
        return {
          ...outputs,
          instance: await secrets.markInstance(ports, secret, (olds as { instance?: string }).instance),
        };
      },
    }),
  };
  return aroundChecks(all, (check) => async (ports, olds, news, session) => {
    if (olds.secretName !== news.secretName) await secrets.claim(ports, news);
    return check(ports, olds, news, session);
  });
}

/**
 * Represents a Secret that cert-manager writes. The Certificate depends on this resource, so the Secret is deleted
 * after the Certificate.
 */
export const certificateSecret = secretMethods({ delete: releaseIssuedSecret });
