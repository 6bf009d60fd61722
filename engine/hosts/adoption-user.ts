import { codedProblem, type EtcdSpec } from "../../config";
import { quote } from "../../manifests";
import { Code } from "../adoption";
import { denialProblems } from "../checks";
import { CALL_DEADLINE_MS, type Observation, ROOT, showsCertificates } from "../cluster";
import { type AdoptionProblem, type HostsPorts, tolerate } from "../ports";
import { commonNameOf } from "../x509";
import type { HostsRequest } from "./actions";

const PASSWORD = new Code('new pulumi.Config().requireSecret("rootPassword")');

/** The gateway lets clients without a user act as the one that the server certificate names. */
const GATEWAY_OFF =
  "Restart the members one at a time with --enable-grpc-gateway=false, or HTTP clients could act as the following user";

/**
 * With authentication, an adoption signs in as root, or presents certificates that name a user with the root role: first a
 * member's own, and then the program's. `pasted`: the spec once the printed block is pasted.
 */
export async function userProblems(
  { cluster, pods }: Observation<HostsPorts>,
  request: HostsRequest,
  pasted: EtcdSpec,
): Promise<AdoptionProblem[]> {
  const denials = await denialProblems(cluster, pods);
  const ready = pods.find((pod) => pod.ready);
  const address =
    ready && showsCertificates(pasted) ? await cluster.address(ready).catch(tolerate("no-answer")) : undefined;
  const shown = commonNameOf(address?.credentials?.certificate);
  if (denials.length > 0) {
    const other = shown
      ? `. If root has no password, leave rootPassword out. ${GATEWAY_OFF}, and then ${grant(shown)}. Delete that user after the adoption`
      : "";
    const edits: AdoptionProblem["edits"] = cluster.signsIn ? [] : [[["rootPassword"], PASSWORD]];
    return denials.map((problem) => ({ ...problem, fix: problem.fix + other, edits }));
  }
  if (cluster.signsIn || !shown) return [];
  const accounts = await cluster.ports.etcd.accounts(address!, CALL_DEADLINE_MS).catch(tolerate("no-answer"));
  const given = request.ownServer ? undefined : (request.leaves.client ?? request.leaves.server);
  const coming = given ? commonNameOf(given.certificate) : request.ownClientName;
  if (!accounts?.on || (coming !== undefined && accounts.users[coming]?.includes(ROOT))) return [];
  const rule = "must name a user with the root role, because etcd's authentication is on and there is no rootPassword";
  if (given) {
    const isGrantable = coming !== undefined && coming !== commonNameOf(request.leaves.server?.certificate);
    const fix = `Pass a certificate for ${ROOT}${isGrantable ? `, or ${grant(coming)}` : ""}`;
    return [codedProblem("ETCD_AUTH_FAILED", "certificates.client", coming, rule, fix)];
  }
  const problem = codedProblem(
    "ETCD_AUTH_FAILED",
    "tls.certificates[client].commonName",
    coming,
    rule,
    `Set it to ${ROOT}`,
  );
  return [{ ...problem, edits: [[["tls", "certificates", { alias: "client" }, "commonName"], ROOT]] }];
}

function grant(user: string): string {
  return `run \`etcdctl user add ${quote(user)} --no-password; etcdctl user grant-role ${quote(user)} ${ROOT}\``;
}
