import {
  type Alias,
  type CodedProblem,
  certificateName,
  certificateOf,
  codedProblem,
  type EtcdSpec,
  keyName,
  type RuleAndFix,
} from "../../config";
import type { KubeObject } from "../../manifests";
import { checkMaterial, isOwnSecret, leafFault, purposesIn, withServedCa } from "../certificates";
import { FatalError, type KubeCluster, readBundle, readTrustedCas, refuse } from "../cluster";
import type { LeafSecret, SecretMaterial } from "../ports";
import { givenFiles, isIncomplete } from "./given-files";
import { checkTrustedSecrets } from "./trusted-secrets";

const LAYOUT = "tls.crt, tls.key and ca.crt, the layout of cert-manager's Secrets";

/** The Secrets in `tls.secrets`, which somebody else maintains, each with the alias of its certificate. */
function given(spec: EtcdSpec): { alias: Alias; secretName: string }[] {
  const entries = Object.entries(spec.tls?.secrets ?? {}) as [Alias, string][];
  return entries.map(([alias, secretName]) => ({ alias, secretName }));
}

/** All problems of the Secrets in `tls.secrets`. */
export async function checkGivenSecrets(cluster: KubeCluster, previous?: EtcdSpec): Promise<CodedProblem[]> {
  const { spec } = cluster;
  const trusted = (await readTrustedCas(cluster)).join("\n");
  const found = await Promise.all(
    given(spec).map(async ({ alias, secretName }) => {
      const secret = await cluster.get("v1", "Secret", secretName);
      const isOurs = secret !== undefined && isOwnSecret(secret, spec, previous);
      const wrong = isOurs ? OURS : wrongWith(secret, alias, spec, trusted, cluster.ports.clock.now());
      if (!wrong) return [];
      const rule = `Secret ${spec.namespace}/${secretName} ${wrong.rule}`;
      const problem = codedProblem("ETCD_CERTIFICATE_UNUSABLE", `tls.secrets.${alias}`, secretName, rule, wrong.fix);
      return [isIncomplete(secret) ? { ...problem, missing: true as const } : problem];
    }),
  );
  return found.flat();
}

/** Throws `Refusal` if a Secret in `tls.secrets` or `tls.trustedCAs` cannot be used. */
export async function assertGivenSecrets(cluster: KubeCluster, previous: EtcdSpec | undefined): Promise<void> {
  refuse((await Promise.all([checkGivenSecrets(cluster, previous), checkTrustedSecrets(cluster, previous)])).flat());
}

const OURS: RuleAndFix = {
  rule: "was created by this stack itself or has its labels, so an update may delete it",
  fix: "Copy only its data (no labels, annotations or owner references) into a Secret with another name, and name that one. You must then renew that certificate yourself",
};

function wrongWith(
  secret: KubeObject | undefined,
  alias: Alias,
  spec: EtcdSpec,
  trusted: string,
  now: number,
): RuleAndFix | undefined {
  const files = givenFiles(secret);
  if (!files) return { rule: "does not exist, or has no tls.crt and tls.key", fix: `Create it with ${LAYOUT}` };
  if ("rule" in files) return files;
  const { material, caFault } = files;
  const fault = leafFault(spec, certificateOf(spec.tls, alias)!, material, `${material.ca}\n${trusted}`, now);
  if (!fault) return undefined;
  const rule = `contains a certificate that ${fault.why}`;
  if (fault.kind !== "untrusted") return { rule, fix: fault.fix };
  const fix = `Write the CA that signed it into ca.crt, or add that CA to ${keyName("tls.trustedCAs")}`;
  return caFault ?? { rule, fix };
}

/** The CAs in the Secrets, PEM. Throws `FatalError` if a Secret is missing. */
export function givenCas(cluster: KubeCluster): Promise<string[]> {
  const { certificates } = cluster.spec.tls!;
  return Promise.all(certificates.map(async ({ alias }) => (await readGiven(cluster, alias)).ca ?? ""));
}

/** Reads a Secret of `tls.secrets`. Throws `FatalError` if it does not exist or cannot be used. */
export async function readGiven(cluster: KubeCluster, alias: Alias): Promise<SecretMaterial> {
  const { spec } = cluster;
  const secretName = spec.tls?.secrets?.[alias];
  const files = givenFiles(secretName ? await cluster.get("v1", "Secret", secretName) : undefined);
  if (files && "material" in files) return files.material;
  const wrong = files ? `${files.rule}. ${files.fix}` : "does not exist";
  throw new FatalError(
    "ETCD_CERTIFICATE_UNUSABLE",
    `${keyName("tls.secrets")}.${alias}: Secret ${spec.namespace}/${secretName} ${wrong}`,
  );
}

/** The copy that members and clients mount, with the current content of the original. */
export async function wantedCopy(cluster: KubeCluster, alias: Alias): Promise<LeafSecret> {
  const { spec } = cluster;
  const copy = certificateOf(spec.tls, alias);
  if (!copy) throw new FatalError("ETCD_UNEXPECTED", `${spec.name}: there is no ${alias} certificate to copy`);
  const material = await readGiven(cluster, alias);
  return {
    secretName: copy.secretName,
    madeFor: certificateName(spec, alias),
    material,
  };
}

/**
 * Updates the copy of a supplied Secret. Throws `FatalError` if the members would not accept the certificate. In that
 * case the Secret changed after the trust bundle was extended, and the next update starts by adding its CA.
 */
export async function copyGiven(cluster: KubeCluster, alias: Alias): Promise<LeafSecret> {
  const { spec } = cluster;
  const bundle = (await readBundle(cluster)) ?? "";
  const leaf = await wantedCopy(cluster, alias);
  const asked = certificateOf(spec.tls, alias)!;
  const wrong = checkMaterial(leaf.material, asked, bundle, cluster.ports.clock.now(), purposesIn(spec, asked));
  if (wrong) {
    throw new FatalError(
      "ETCD_PARTIAL_UPDATE",
      `Secret ${spec.namespace}/${spec.tls?.secrets?.[alias]} was not copied: ${wrong}. If somebody changed it a moment ago, run the update again`,
    );
  }
  await cluster.platform.certificates.writeLeaf(cluster.spec, await withServedCa(cluster, leaf, bundle));
  return leaf;
}
