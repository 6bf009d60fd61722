import { CodedError } from "../../config";
import { secrets } from "../../engine/driver";
import type { LeafSecret } from "../../engine/ports";
import { UNKNOWN } from "./base";
import { type HeldSecret, secretMethods } from "./held-secret";

interface LeafInputs extends HeldSecret {
  /** Name of the etcd cluster. */
  cluster: string;
  certificate: string;
  /** A Pulumi secret. */
  key: string;
  ca: string;
  /** Set by `check`: whether the Secret still has the content of the last update. */
  intact?: boolean;
}

/** Writes certificates of the cluster's own CA into Secrets, once the members trust that CA. */
export const leafSecret = secretMethods<LeafInputs>({
  async check(ports, olds, { certificate, dryRun }) {
    await secrets.awaitValidity(ports, { news: [certificate], olds: [olds.certificate], key: "tls.rotate", dryRun });
    if (olds.certificate === undefined) return { intact: false };
    return {
      intact: !(await secrets.differs({ ports, spec: clusterOf(olds as LeafInputs) }, leafOf(olds as LeafInputs))),
    };
  },

  checkReadOnly: async (_ports, olds) => ({ intact: olds.certificate !== undefined }),

  diff(olds, news) {
    const content = ["certificate", "key", "ca"] as const;
    return content.some((part) => olds[part] !== news[part]) || news.intact === false;
  },

  async apply(ports, _olds, news) {
    if ([news.certificate, news.key, news.ca].includes(UNKNOWN))
      throw new CodedError("ETCD_PARTIAL_UPDATE", "the certificate is not known yet");
    await secrets.writeOwnLeaf({ ports, spec: clusterOf(news) }, leafOf(news));
    return { intact: true };
  },
});

function clusterOf({ cluster, namespace }: LeafInputs) {
  return { name: cluster, namespace };
}

function leafOf({ secretName, certificateName, certificate, key, ca }: LeafInputs): LeafSecret {
  return { secretName, madeFor: certificateName, material: { certificate, key, ca } };
}
