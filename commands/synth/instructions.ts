import {
  certificateOf,
  clientUrl,
  type EtcdSpec,
  heldSecretName,
  httpPortOf,
  memberName,
  peerUrl,
  type Scheme,
  usesPeerServices,
  withPeerService,
} from "../../config";
import { type PlanStep, recordedText } from "../../engine";
import { SERVER_PATH, TRUST_BUNDLE_KEY, TRUST_PATH } from "../../manifests";
import type { Walk, WalkStage } from "./walk";

/** The steps of one stage, as Markdown. */
export function stageText({ folder, before, after }: WalkStage): string {
  const steps = [...before.map(recordedText), "apply the objects in this directory", ...after.map(recordedText)];
  return [`# ${folder}`, "", ...steps.map((step, index) => `${index + 1}. ${step}`), ""].join("\n");
}

/** Instructions for applying the stages of `--walk`, as Markdown. */
export function walkText({ from, to, stages, notes }: Walk): string {
  if (stages.length === 0) return "Nothing changes: the members keep running as they are.\n";
  const list = stages.map(({ folder }) => `- [${folder}](${folder}/README.md)`);
  const steps = stages.flatMap(({ before, after }) => [...before, ...after]);
  const rows = commands(to, from).flatMap(([kind, step, how]) =>
    steps.some((each) => each.kind === kind) ? [`| ${step} | ${how} |`] : [],
  );
  return `# Change of ${to.namespace}/${to.name}

Go through the directories in this order. Each contains all of the cluster's objects, and the steps for that stage:

${list.join("\n")}
${notes.map((note) => `\nNote: ${note}.\n`).join("")}
Nobody checks the cluster for you. Applying the objects restarts no member: the workload has the update strategy
\`OnDelete\`.

**Before and after every restart**, all members must be healthy, agree on the leader, and have nearly the same raft index.
Otherwise stop, and find out why:

${statusCommands(from, to)}

${to.replicas > 1 ? `${leaderText(to)}\n\n` : ""}| step | how |
|---|---|
${rows.join("\n")}

\`etcdctl\` needs the same flags as above, and \`etcdctl member list\` shows the IDs.
${from.tls && !to.tls ? `\nAt the end, delete the Secrets of the certificates.\n` : ""}`;
}

function leaderText(spec: EtcdSpec): string {
  return `**The leader is restarted last.** The steps assume that ${memberName(spec, 0)} leads at first. If another member leads,
swap the two. Leadership moves to the member that restarted first, and only when the TTL of your DNS has passed since then.
Otherwise the others cannot renew leases, and applications lose their locks.`;
}

/** Members at the `bridge` stage respond to both commands. */
function statusCommands(from: EtcdSpec, to: EtcdSpec): string {
  const http = `\`\`\`\n${etcdctl(from, "http")} endpoint status -w table\n\`\`\``;
  const https = `\`\`\`\n${etcdctl(to, "https")} endpoint status -w table\n\`\`\``;
  if (!from.tls && !to.tls) return http;
  if (from.tls && to.tls) return https;
  return `While some member has no TLS:\n\n${http}\n\nWhile all have TLS:\n\n${https}`;
}

/** How to do each kind of step. */
function commands(spec: EtcdSpec, from: EtcdSpec): [kind: PlanStep["kind"], step: string, how: string][] {
  const [http, https] = [peerUrl(spec, 0, "http"), peerUrl(spec, 0, "https")];
  const register = "`etcdctl member update ID --peer-urls=";
  const hasServices = [from, spec].every(usesPeerServices);
  const both = hasServices ? withPeerService(spec, 0, [http, https]) : [http, https];
  const kubectl = `kubectl -n ${spec.namespace}`;
  const server = ({ tls }: EtcdSpec): string =>
    `\`tls.crt\`, \`tls.key\` and \`ca.crt\` of Secret ${certificateOf(tls, "server")?.secretName}`;
  return [
    [
      "take-snapshot",
      "take a snapshot",
      `\`kubectl -n ${spec.namespace} create job --from=cronjob/${spec.name} NAME\`, then wait until the Job is complete`,
    ],
    [
      "restart",
      "restart",
      `\`kubectl -n ${spec.namespace} delete pod NAME\`, then wait until the pod is Ready, and for the TTL of your DNS (usually at most 30 s)`,
    ],
    [
      "move-leader",
      "move leadership",
      "`etcdctl move-leader ID`, sent to the leader. Then `etcdctl lease timetolive 0` must answer at once on each member; otherwise move it back",
    ],
    ["register-both", "register the peer URLs", `${register}${both.join(",")}\``],
    [
      "register-final",
      "register the peer URL of",
      `the same with only the ${hasServices ? "URLs" : "URL"} of this scheme`,
    ],
    ["add-peer-services", "add each member's Service", addServiceText(spec)],
    [
      "drop-peer-services",
      "remove each member's Service",
      `${register}${from.tls ? https : http}\`, when every pod is older than the TTL of your DNS`,
    ],
    ["copy-secret", "copy Secret", "create a Secret with the same `tls.crt`, `tls.key` and `ca.crt`"],
    [
      "hold-server",
      "copy the old server certificate",
      `create the Secret with ${server(from)}, without its labels and annotations`,
    ],
    [
      "await-certificates",
      "wait until every Certificate is Ready",
      "its condition `Ready` is true for its current generation, and it has no condition `Issuing`",
    ],
    [
      "restart-application",
      "restart the application",
      `\`${kubectl} rollout restart KIND/NAME\`, then \`rollout status\`, and wait until its old pods are gone. If its Secret has a new name, mount that instead`,
    ],
    ["release-server", "copy the new server certificate", `replace the data with ${server(spec)}`],
    ["drop-held", "delete Secret", `\`${kubectl} delete secret ${heldSecretName(spec)}\``],
    ["reissue", "reissue Certificate", `\`cmctl renew -n ${spec.namespace} NAME\``],
    [
      "await-serving",
      "wait until every member serves",
      "the kubelet refreshes mounted Secrets within two minutes. Compare what `openssl s_client` shows on ports 2379 and 2380 of each member with its Secrets",
    ],
    ["version-downgrade", "enable the downgrade", "`etcdctl downgrade enable VERSION`"],
    [
      "version-snapshot",
      "write a snapshot",
      `\`etcdctl downgrade enable 3.5\`, wait until \`/version\` on port ${httpPortOf(spec)} shows 3.5 as \`etcdcluster\`, then \`etcdctl downgrade cancel\``,
    ],
    [
      "version-settle",
      "wait until the cluster speaks",
      `\`/version\` on port ${httpPortOf(spec)} of a member shows it as \`etcdcluster\``,
    ],
  ];
}

function addServiceText(spec: EtcdSpec): string {
  const own = peerUrl(spec, 0, spec.tls ? "https" : "http");
  return `\`etcdctl member update ID --peer-urls=${withPeerService(spec, 0, [own]).join(",")}\`, for the leader last. If another member logs \`prober detected unhealthy status\` within 10 s, register only the second URL again, and stop`;
}

/** An etcdctl command that runs in the first member's pod and addresses all members. */
function etcdctl(spec: EtcdSpec, scheme: Scheme): string {
  const urls = Array.from({ length: spec.replicas }, (_, ordinal) => clientUrl(spec, ordinal, scheme));
  const files = `--cacert=${TRUST_PATH}/${TRUST_BUNDLE_KEY} --cert=${SERVER_PATH}/tls.crt --key=${SERVER_PATH}/tls.key`;
  const command = `kubectl -n ${spec.namespace} exec ${memberName(spec, 0)} -c etcd -- etcdctl --endpoints=${urls.join(",")}`;
  return scheme === "https" ? `${command} ${files}` : command;
}
