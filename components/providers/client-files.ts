import type { EtcdSpec, LeafAlias } from "../../config";
import { secrets } from "../../engine/driver";
import { type CommonInputs, UNKNOWN } from "./base";
import type { ProviderPorts } from "./ports";
import type { KubeMethods } from "./read-only";
import type { Session } from "./session";

interface Files {
  certificate: string;
  key: string;
}

/** `check` reads the files, so that a preview knows them unless the update changes them. */
interface FilesInputs extends CommonInputs, Files {
  spec: EtcdSpec;
  alias: LeafAlias;
}

const COMING: Files = { certificate: UNKNOWN, key: UNKNOWN };

/** Reads an application's Secret. It changes nothing in the cluster. */
export const clientFiles: KubeMethods<FilesInputs> = {
  id: ({ spec, alias }) => `${spec.namespace}/${spec.name}-${alias}`,

  async check(ports, olds, news, session): Promise<Files> {
    if (news.dryRun) return predictFiles(ports, olds, news, session);
    return filesOf(await secrets.awaitIssued(ports, news.spec, news.alias))!;
  },

  checkReadOnly: (ports, olds, news, session) => predictFiles(ports, olds, news, session, filesOf(olds)),

  inputsWithoutPlan: (_olds, { dryRun }) => (dryRun ? COMING : {}),

  diff: (olds, news) => olds.certificate !== news.certificate || olds.key !== news.key,
};

/** `unseen`: the result if the Secret is not found. */
async function predictFiles(
  ports: ProviderPorts,
  olds: Partial<FilesInputs>,
  news: FilesInputs,
  { renewals, whole }: Session,
  unseen: Files = COMING,
): Promise<Files> {
  const { spec, alias } = news;
  if (olds.certificate && whole)
    await secrets.assertCopiesKeepAccess(ports, { spec, previous: olds.spec, alias }, whole);
  if (!renewals || renewals.issued.includes(news.alias)) return COMING;
  return filesOf(await secrets.read(ports, news.spec, news.alias)) ?? unseen;
}

function filesOf({ certificate, key }: Partial<Files> = {}): Files | undefined {
  return certificate && key ? { certificate, key } : undefined;
}
