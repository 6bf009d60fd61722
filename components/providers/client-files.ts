import { applicationOf, certificateOf, type EtcdSpec, type LeafAlias } from "../../config";
import { Cluster, type PlanStep } from "../../rollout";
import { type CommonInputs, type Methods, UNKNOWN } from "./base";
import type { ProviderPorts } from "./ports";

interface Files {
  certificate: string;
  key: string;
}

/** `check` finds the files, so a preview knows those that the update leaves alone. */
interface FilesInputs extends CommonInputs, Files {
  spec: EtcdSpec;
  alias: LeafAlias;
}

const COMING: Files = { certificate: UNKNOWN, key: UNKNOWN };

/** Reads the Secret of an application. It changes nothing in the cluster. */
export const clientFiles: Methods<FilesInputs, ProviderPorts> = {
  id: ({ spec, alias }) => `${spec.namespace}/${spec.name}-${alias}`,

  async check(ports, olds, { spec, alias, dryRun }, { foresight, whole }): Promise<Files> {
    const cluster = new Cluster(ports, spec);
    const { secretName } = certificateOf(spec.tls, alias)!;
    const read = async (): Promise<Files | undefined> => filesOf(await cluster.secret(secretName));
    if (!dryRun)
      return cluster.wait("ETCD_PREREQUISITE_MISSING", `Secret ${secretName}`, async () => {
        const done = await read();
        return done ? { done } : "it has no certificate yet";
      });
    if (olds.certificate && changesCaAtOnce(whole?.steps ?? [])) ports.report.warn(lateCopy(alias));
    if (!foresight || foresight.issued.includes(alias)) return COMING;
    // An account that may only read does not see Secrets.
    return (await read()) ?? (ports.isReadOnly ? filesOf(olds) : undefined) ?? COMING;
  },

  unforeseen: (_olds, { dryRun }) => (dryRun ? COMING : {}),

  diff: (olds, news) => olds.certificate !== news.certificate || olds.key !== news.key,
};

function filesOf({ certificate, key }: Partial<Files> = {}): Files | undefined {
  return certificate && key ? { certificate, key } : undefined;
}

function changesCaAtOnce(steps: PlanStep[]): boolean {
  return (["trust-new-ca", "drop-old-ca"] as const).every((reason) =>
    steps.some((step) => step.during === "rolling-restart" && step.rolling.reason === reason),
  );
}

function lateCopy(alias: LeafAlias): string {
  return `copies of the files of ${applicationOf(alias)} get the new CA only at the end of this update, so their applications lose access until then. To avoid that, set etcd:tls.pauseCAChange for this update, and remove it in the next. See docs/applications.md#in-another-namespace`;
}
