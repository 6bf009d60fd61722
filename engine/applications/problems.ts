import {
  type CodedProblem,
  certificateOf,
  codedProblem,
  type EtcdSpec,
  keyName,
  leafPath,
  leafSecretName,
  type RuleAndFix,
  suggestion,
  trustBundleName,
} from "../../config";
import type { KubeObject } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { type PodSpec, referencesOf, workloadOf } from "./references";
import {
  type Application,
  type Declared,
  declaredWorkloads,
  readApplications,
  readPods,
  readsOurFiles,
  whyNotRolling,
} from "./workloads";

/** A problem with an entry in `tls.clients[].restart`. */
export interface ApplicationProblem {
  problem: CodedProblem;
  /** Whether completing a CA rotation would lock the application out. */
  cutsOff: boolean;
  /** Whether the update would lock it out regardless, even with a pause. */
  isCertain?: boolean;
  /** Whether the workload is new in the config, and presumably created after the cluster. */
  isAwaited?: boolean;
}

export async function findApplicationProblems(
  cluster: KubeCluster,
  previous: EtcdSpec | undefined,
): Promise<ApplicationProblem[]> {
  const { spec } = cluster;
  const declared = declaredWorkloads(spec);
  if (declared.length === 0) return [];
  const [applications, pods] = await Promise.all([readApplications(cluster), readPods(cluster)]);
  return declared.flatMap((entry) => {
    const application = applications.find(({ ref }) => ref === entry.ref);
    const found = application ? problemOf(application, spec, previous) : absent(entry, spec, previous, pods);
    if (!found) return [];
    const { rule, fix, cutsOff = false, isAwaited = false } = found;
    return {
      problem: codedProblem("ETCD_CLIENT_RESTART_FAILED", `${leafPath(entry.alias)}.restart`, entry.ref, rule, fix),
      cutsOff,
      isAwaited,
    };
  });
}

type Found = RuleAndFix & { cutsOff?: boolean; isAwaited?: boolean };

/** The same program may create the workload later. But if an unlisted one uses the Secret, the name is probably wrong. */
function absent({ ref, alias }: Declared, spec: EtcdSpec, previous: EtcdSpec | undefined, pods: KubeObject[]): Found {
  const { secretName } = certificateOf(spec.tls, alias)!;
  const listed = declaredWorkloads(spec).map((each) => each.ref);
  const others = pods.filter((pod) => !listed.includes(workloadOf(pod)));
  const user = others.find((pod) => referencesOf(pod.spec as PodSpec).secrets.includes(secretName));
  const rule = `does not exist in the namespace ${spec.namespace}, so no update can restart it`;
  if (user)
    return { rule, fix: `Did you mean \`${workloadOf(user)}\`, which uses Secret ${secretName}?`, cutsOff: true };
  const meant = suggestion(ref, others.map(workloadOf), "");
  const isNew = !previous || !declaredWorkloads(previous).some((each) => each.ref === ref);
  return { rule, fix: meant || "Correct the name, or create the workload", isAwaited: isNew && !meant };
}

function problemOf(application: Application, spec: EtcdSpec, previous: EtcdSpec | undefined): Found | undefined {
  const { alias, secrets } = application;
  const { secretName } = certificateOf(spec.tls, alias)!;
  const before = certificateOf(previous?.tls, alias)?.secretName;
  const names = [before, leafSecretName(spec, alias, "ca"), leafSecretName(spec, alias, "issuer")];
  const old = secrets.includes(secretName) ? undefined : names.find((name) => secrets.includes(name ?? ""));
  if (old) {
    const rule = `uses Secret ${old}, but its certificate belongs in Secret ${secretName} now, so a restart does not help`;
    const fix = `Mount the new Secret. If the CA is being rotated, set ${keyName("tls.pauseCAChange")} to true for that, and remove the key afterwards`;
    return { rule, fix, cutsOff: true };
  }
  const bundle = `ConfigMap ${trustBundleName(spec)}`;
  if (!readsOurFiles(application)) {
    // The application cannot mount the files before they exist, and does not need them while plaintext works.
    if (before === undefined || spec.tls!.client.alsoPlaintext) return undefined;
    const rule = `uses neither Secret ${secretName} nor ${bundle}, so no update restarts it`;
    return { rule, fix: "Mount that Secret, or correct the name" };
  }
  const fixed = whyNotRolling(application);
  if (fixed) {
    // A refusal also blocks the fix to a workload that the same program declares, so suggest the pause.
    const fix = `Change that. If this stops an update, set ${keyName("tls.pauseCAChange")} to true meanwhile. To restart its pods yourself, do so during that pause, and take the workload out of \`restart\` when you remove the key`;
    return { rule: `cannot be restarted, because ${fixed}`, fix, cutsOff: true };
  }
  if (application.readsBundle || application.getsCaFile) return undefined;
  const rule = `uses neither ${bundle} nor ca.crt of its Secret, so a restart does not give it a new CA`;
  const fix = `Make it read its CAs from one of them before you rotate the CA, or give it the new CA while ${keyName("tls.pauseCAChange")} is true`;
  return { rule, fix, cutsOff: !previous?.tls?.pauseCAChange };
}
