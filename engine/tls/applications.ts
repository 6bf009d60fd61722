import { isDeepStrictEqual } from "node:util";
import { certificateOf, classify, describeProblem, type LeafSpec } from "../../config";
import type { KubeAction, Part, Planning } from "../action";
import { restartingAll } from "../action";
import {
  type CaChanges,
  declaredWorkloads,
  findApplicationProblems,
  findRestart,
  isActedOn,
  type Restart,
  readApplications,
  readCaChanges,
  restartApplication,
  restartStep,
  stampOf,
} from "../applications";
import { refuse } from "../cluster";
import type { PlanStep } from "../plan";
import type { KubePorts } from "../ports";
import { comingWrite, type Write } from "../sources";
import { accountStep, changeAccount, endingWatches, newPasswords, readSignInStamp } from "../users";
import { casNotIn, type Trust } from "../x509";
import { lackingSecrets, repairCaFiles } from "./ca-files";
import { caReaders, judgeCaReaders } from "./ca-readers";
import { copyOldServerCert, replacesServerCa } from "./held-server";
import { reissueCertificates } from "./leaves";
import { revokedClients } from "./revocation";

/** Refuses, before anything changes, a CA rotation that would lock out a declared application. */
export async function checkApplications(planning: Planning<KubePorts>, finalCas: Trust | undefined): Promise<Part> {
  const { cluster, previous } = planning;
  const found = await findApplicationProblems(cluster, previous);
  if (found.length === 0 && (await caReaders(planning)).length === 0) return {};
  const changes = finalCas
    ? await replacesServerCa(planning, finalCas)
    : classify(previous, cluster.spec).issuerChanged;
  const readers = await judgeCaReaders(planning, changes ? { finalCas } : undefined);
  const problems = [...found, ...readers.problems];
  const completes = changes && !cluster.spec.tls?.pauseCAChange;
  refuse(
    problems.filter(({ cutsOff, isCertain }) => isCertain || (cutsOff && completes)).map(({ problem }) => problem),
  );
  const awaited = problems.filter(({ isAwaited }) => isAwaited);
  const others = problems.filter(({ isAwaited }) => !isAwaited);
  return {
    notes: [...awaited.map(({ problem }) => `${problem.value} does not exist yet`), ...readers.notes],
    warnings: [...others.map(({ problem }) => describeProblem(problem)), ...readers.warnings],
  };
}

/** Restarts the workloads in `tls.clients[].restart` that loaded outdated files. The input is the final set of CAs. */
export const restartApplications: KubeAction<Trust | undefined> = {
  needsKubernetes: true,
  keepsState: true,

  async plan(planning, finalCas) {
    const restarts = await predictRestarts(planning, finalCas);
    const steps: PlanStep[] = [];
    for (const restart of restarts.filter(isActedOn)) {
      const passwords = await newPasswords((await planning.live()).observation, restart.application);
      const sets = passwords.map(accountStep).filter((set) => !steps.some((step) => isDeepStrictEqual(step, set)));
      steps.push(...sets, restartStep(restart));
    }
    const warnings = restarts.flatMap(({ application: { ref }, stuck }) =>
      stuck ? [`${ref} needs a restart to read its new certificates, but ${stuck}`] : [],
    );
    const setsPassword = steps.some(({ kind }) => kind === "set-password");
    return {
      steps,
      warnings,
      ...(steps.length > 0 && { kind: "reissue" }),
      ...(setsPassword && (await restartingAll(planning))),
    };
  },

  async readOnly(planning) {
    const { spec } = planning.request;
    const { aliases } = classify(planning.previous, spec);
    const due = declaredWorkloads(spec).filter(
      ({ alias }) => planning.did(copyOldServerCert) || aliases.includes(alias),
    );
    if (!planning.previous?.tls || due.length === 0) return {};
    const waits: PlanStep[] = spec.tls?.issuerRef ? [{ kind: "await-certificates" }] : [];
    return { steps: [...waits, ...due.map((application) => restartStep({ application }))] };
  },

  async run(running, finalCas) {
    const { cluster, journal, request } = running;
    if (declaredWorkloads(cluster.spec).length === 0) return;
    const { observation, bundle } = await running.look();
    const { caChanges, due } = await cluster.retry("the applications to be read", async () => {
      const cas = await readCaChanges(observation, { bundle: bundle?.pem ?? "", finalCas: finalCas?.pem ?? "" });
      const caChanges = { ...cas, revokes: (await revokedClients(running)).retired };
      const found = await Promise.all(
        (await readApplications(cluster)).map((each) => findRestart(cluster, each, caChanges)),
      );
      return { caChanges, due: found.filter((each) => each !== undefined).filter(isActedOn) };
    });
    const { served = [], byPassword = [] } = request.tokens ?? {};
    // One at a time, so that certificates that break one application do not reach all of them.
    for (const restart of due) {
      for (const change of await newPasswords(observation, restart.application)) {
        await endingWatches(cluster, () => changeAccount(observation, change));
        journal.note(accountStep(change), "CertificateSynced");
      }
      const { ref } = restart.application;
      const signIn = served.includes(ref) && !byPassword.includes(ref) ? await readSignInStamp(cluster, ref) : {};
      if (await restartApplication(cluster, restart, caChanges, signIn))
        journal.note(restartStep(restart), "CertificateSynced");
      running.forget();
    }
  },
};

async function predictRestarts(planning: Planning<KubePorts>, finalCas: Trust | undefined): Promise<Restart[]> {
  const { cluster, request } = planning;
  const applications = await readApplications(cluster);
  if (applications.length === 0) return [];
  const [{ observation }, { bundle }] = await Promise.all([planning.live(), planning.look()]);
  const staying = (finalCas ?? bundle)?.pem ?? "";
  const steps = planning.partsOf(reissueCertificates).flatMap((part) => part.steps ?? []);
  const writeOf = (leaf: LeafSpec): Promise<Write> =>
    comingWrite(cluster, leaf, { steps, leaves: request.leaves, previous: planning.previous });
  const isReissued = (await writeOf(certificateOf(cluster.spec.tls, "server")!)) === "certificate";
  const found = await readCaChanges(observation, { bundle: bundle?.pem ?? "", finalCas: staying }, isReissued);
  const changesCa = found.changesCa || planning.did(copyOldServerCert);
  const { retired: revokes } = await revokedClients(planning);
  const caChanges: CaChanges = { ...found, changesCa, revokes, drops: casNotIn(bundle, finalCas ?? bundle).length > 0 };
  const getsNewCa =
    isReissued && (planning.did(copyOldServerCert) || classify(planning.previous, cluster.spec).issuerChanged);
  const mended = planning.partsOf(repairCaFiles).some(({ steps }) => steps?.length)
    ? await lackingSecrets(planning)
    : [];
  const restarts = applications.map(async (application) => {
    const writes = await Promise.all(application.leaves.map(writeOf));
    // If a pod has no stamp, any write to the Secret counts as a new certificate.
    const seemsNew =
      writes.includes("metadata") && application.pods.some((pod) => !stampOf(cluster.spec, pod.annotations));
    const isMended =
      !application.readsBundle && application.leaves.some(({ secretName }) => mended.includes(secretName));
    const getsNewFiles = writes.includes("certificate") || seemsNew || (changesCa && (getsNewCa || isMended));
    return findRestart(cluster, application, caChanges, getsNewFiles);
  });
  return (await Promise.all(restarts)).filter((each) => each !== undefined);
}
