import { type Alias, type EtcdSpec, same } from "../../config";
import { prerequisites, secrets } from "../../engine/driver";
import type { AwaitingInputs } from "./base";
import { type HeldSecret, secretMethods } from "./held-secret";

interface CopyInputs extends HeldSecret, AwaitingInputs {
  spec: EtcdSpec;
  alias: Alias;
  /** Set by `check`: fingerprint of the certificate to copy. */
  fingerprint?: string;
  /** Set by `check`: whether the copy is up to date. */
  current?: boolean;
}

/** Copies the user's Secrets. Their content never reaches Pulumi's state. */
export const copiedSecret = secretMethods<CopyInputs>({
  async check(ports, _olds, news) {
    if ((await prerequisites.pending(ports, news)).length > 0) return { current: false };
    return secrets.checkCopy(ports, news.spec, news.alias);
  },

  async checkReadOnly(_ports, olds, news) {
    const isSame = olds.spec !== undefined && same(olds.spec.tls?.secrets, news.spec.tls?.secrets);
    return isSame ? { fingerprint: olds.fingerprint, current: true } : { current: false };
  },

  diff: (olds, news) => olds.fingerprint !== news.fingerprint || news.current === false,

  apply: async (ports, _olds, { spec, alias }) => ({
    fingerprint: await secrets.copy(ports, spec, alias),
    current: true,
  }),
});
