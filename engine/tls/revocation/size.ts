import { type CodedProblem, issuedRecordName } from "../../../config";
import { renderRevocations, sizeProblems } from "../../../manifests";
import type { Update } from "../../action";
import { copyingWorkload, filesOf, isOnKubernetes, type RevocationRecord, recordText } from "../../cluster";

const CAUSE = {
  key: "tls.clients",
  fix: "Put the clients and their generations back until revoked certificates have expired, and rotate the CA to end their access now",
};

/** Why the revocation list, or the record with its copy, would not fit its ConfigMap. */
export async function listSizeProblems(update: Update, record: RevocationRecord): Promise<CodedProblem[]> {
  const { spec } = update.request;
  if (!isOnKubernetes(update.cluster) || !record.list) return [];
  const copying = copyingWorkload((await update.live()).observation.workload);
  const metadata = { name: issuedRecordName(spec) };
  return [
    ...sizeProblems(renderRevocations(spec, filesOf(record.list)), CAUSE, copying),
    ...sizeProblems({ apiVersion: "v1", kind: "ConfigMap", metadata, data: { text: recordText(record) } }, CAUSE),
  ].slice(0, 1);
}
