import { issuedRecordName, revocationsName } from "../../config";
import { CRL_FILE, LIST_FILE, labels, renderRevocations } from "../../manifests";
import type { KubePort, RevocationStore } from "../ports";

const RECORD_KEY = "issued.json";

/** Two ConfigMaps, because only the list belongs in a lock file: the record changes with every renewal. */
export function revocationsOn(kube: KubePort): RevocationStore {
  return {
    async read(cluster) {
      const [namespace, name] = [cluster.namespace, issuedRecordName(cluster)];
      return {
        text: (await kube.configMapData(namespace, name))?.[RECORD_KEY],
        place: `ConfigMap ${namespace}/${name}`,
      };
    },

    async write(cluster, text) {
      const { namespace } = cluster;
      const metadata = { name: issuedRecordName(cluster), namespace, labels: labels(cluster, "ledger") };
      await kube.apply(
        { apiVersion: "v1", kind: "ConfigMap", metadata, data: { [RECORD_KEY]: text } },
        { isInert: true },
      );
    },

    async lists(cluster) {
      const found = await kube.get("v1", "ConfigMap", cluster.namespace, revocationsName(cluster));
      const { data, binaryData } = (found ?? {}) as Record<string, Record<string, string> | undefined>;
      return [found && { json: data?.[LIST_FILE] ?? "", crl: binaryData?.[CRL_FILE] ?? "" }];
    },

    writeList: async (cluster, files) => void (await kube.apply(renderRevocations(cluster, files))),
  };
}
