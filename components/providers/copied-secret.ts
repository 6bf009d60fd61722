import { type Alias, type EtcdSpec, same } from "../../config";
import { Cluster, copyGiven, differs, wantedCopy } from "../../engine";
import { fingerprint } from "../../manifests";
import { type AwaitingInputs, pendingPrerequisites } from "./base";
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
    if ((await pendingPrerequisites(ports, news)).length > 0) return { current: false };
    const cluster = new Cluster(ports, news.spec);
    const wanted = await wantedCopy(cluster, news.alias);
    const current = !(await differs(cluster, wanted));
    // Fingerprint an up-to-date copy as it is: its text may contain empty lines, and the state has that fingerprint.
    const kept = current ? await cluster.secret(wanted.secretName) : undefined;
    return { fingerprint: fingerprint((kept ?? wanted.material).certificate), current };
  },

  async checkReadOnly(_ports, olds, news) {
    const isSame = olds.spec !== undefined && same(olds.spec.tls?.secrets, news.spec.tls?.secrets);
    return isSame ? { fingerprint: olds.fingerprint, current: true } : { current: false };
  },

  diff: (olds, news) => olds.fingerprint !== news.fingerprint || news.current === false,

  async apply(ports, _olds, { spec, alias }) {
    const { material } = await copyGiven(new Cluster(ports, spec), alias);
    return { fingerprint: fingerprint(material.certificate), current: true };
  },
});
