import { flag, list, text } from "../fields";
import { isDnsSubdomain } from "../formats";

/** The spellings that kubectl accepts for each kind. */
const KINDS = {
  deployment: /^deploy(ments?)?(\.apps)?$/i,
  statefulset: /^(sts|statefulsets?)(\.apps)?$/i,
  daemonset: /^(ds|daemonsets?)(\.apps)?$/i,
};

/** `deploy/web` as `deployment/web`; undefined if the text names no workload that can be restarted. */
export function canonicalWorkload(given: string): string | undefined {
  const [spelling = "", name = "", ...rest] = given.split("/");
  const kind = Object.entries(KINDS).find(([, pattern]) => pattern.test(spelling))?.[0];
  return kind && isDnsSubdomain(name) && rest.length === 0 ? `${kind}/${name}` : undefined;
}

/** The keys of `tls.clients[]` that say how an application gets new files. */
export const restartKeys = {
  restart: list(
    text({
      test: (v) => canonicalWorkload(v) !== undefined,
      rule: "must name a Deployment, StatefulSet or DaemonSet in the cluster's namespace, as kind/name",
      fix: "Write a value such as `deployment/storefront`. For clients elsewhere, use etcd:tls.pauseCAChange",
    }),
  )
    .optional()
    .describe(
      "Workloads in the cluster's namespace that read this certificate or the trust bundle only when they start, such as `deployment/storefront`, `statefulset/queue` or `daemonset/agent`. An update restarts them when they need new files, and waits until they are available.",
    ),
  reloads: flag()
    .optional()
    .describe(
      "Declares that the application reads its certificate and the trust bundle again when they change. The preview then does not warn that a new CA cuts it off.",
    ),
};
