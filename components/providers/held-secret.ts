import { type CertificateSecret, claimSecret, markInstance, releaseIssuedSecret, releaseSecret } from "../../rollout";
import type { CommonInputs, Methods } from "./base";
import type { ProviderPorts } from "./ports";
import type { Session } from "./session";

/** Inputs of a resource that stands for a certificate's Secret. */
export type HeldSecret = CommonInputs & CertificateSecret;

type SecretMethods<I extends HeldSecret> = Partial<Methods<I, ProviderPorts>>;

/** The methods for such a resource. It deletes the Secret only once no pod mounts it. */
export function secretMethods<I extends HeldSecret>({
  check,
  apply,
  ...methods
}: SecretMethods<I>): Methods<I, ProviderPorts> {
  return {
    id: ({ namespace, secretName }) => `${namespace}/${secretName}`,
    replacing: ["namespace", "secretName", "certificateName"],
    diff: () => false,
    delete: releaseSecret,
    ...methods,

    async check(ports, olds, news, session) {
      if (olds.secretName !== news.secretName) await claimSecret(ports, news);
      return check ? check(ports, olds, news, session) : {};
    },

    /** Marks the Secret with this instance of the resource, so that an older instance does not delete it. */
    ...(apply && {
      async apply(ports: ProviderPorts, olds: Partial<I>, news: I, session: Session) {
        const outputs = await apply(ports, olds, news, session);
        const secret = { kind: "Secret", namespace: news.namespace, name: news.secretName } as const;
        return { ...outputs, instance: await markInstance(ports, secret, (olds as { instance?: string }).instance) };
      },
    }),
  };
}

/**
 * Stands for a Secret that cert-manager writes. The Certificate depends on this resource, so the Secret is deleted
 * after the Certificate.
 */
export const certificateSecret = secretMethods({ delete: releaseIssuedSecret });
