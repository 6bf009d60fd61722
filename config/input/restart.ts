import { flag, list, text } from "../fields";
import { keyName } from "../terms";
import { canonicalWorkload } from "./workload-ref";

/** The keys of `tls.clients[]` that say how an application gets new files. */
export const restartKeys = {
  restart: list(
    text({
      test: (v) => canonicalWorkload(v) !== undefined,
      rule: "must name a Deployment, StatefulSet or DaemonSet in the cluster's namespace, as kind/name",
      fix: () =>
        `Write a value such as \`deployment/storefront\`. For clients elsewhere, use ${keyName("tls.pauseCAChange")}`,
    }),
  )
    .optional()
    .describe(
      "Workloads in the cluster's namespace that read this certificate or the trust bundle only at startup, such as `deployment/storefront`, `statefulset/queue` or `daemonset/agent`. An update restarts them when they need new files or when it has invalidated their auth token, and waits until they are available.",
    ),
  reloads: flag()
    .optional()
    .describe(
      "Declares that the application reloads its certificate and the trust bundle when they change. With neither this key nor `restart`, the preview refuses a CA rotation without a pause.",
    ),
};
