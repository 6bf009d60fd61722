import { changedCaProblems, type IssuerSpec, same, withoutCode } from "../../config";
import { renderOwnedIssuer } from "../../manifests";
import {
  deletedObjects,
  type ExistingObjects,
  findExisting,
  foreignIssuerProblems,
  issuerInUseProblems,
  keepForeignFields,
  type NamedIssuer,
  ownIssuerProblems,
  type RecordedObjects,
} from "../checks";
import { failedStep, refuse, waitFor } from "../cluster";
import { type KubePorts, tolerate } from "../ports";
import type { DriverPorts } from "./access";

/* An issuer whose objects the driver writes. */

export type { NamedIssuer } from "../checks";

export interface Declared {
  issuer: IssuerSpec;
  /** The config path of the issuer's settings. */
  path: string;
  /** Absent for a cluster's own issuer, whose owner is that of the cluster. */
  stack?: string | undefined;
  /** Whether the program may create cert-manager, or the issuer that signs the CA. */
  awaits?: boolean | undefined;
}

interface IssuerRequest extends Declared {
  /** Whether the state lacks this generation. */
  isNew: boolean;
  /** The Secret of the generation that this one replaces. */
  replacedSecret: string | undefined;
  /** Whether the last update may have stopped before it created the objects. */
  wasStopped: boolean;
  isPreview: boolean | undefined;
  recorded: RecordedObjects | undefined;
}

/** Throws `Refusal` if the objects must not be written. `drift`: the objects that somebody has deleted. */
export async function check(
  ports: DriverPorts,
  last: { issuer?: IssuerSpec; existing?: ExistingObjects | undefined },
  { issuer, path, stack, isNew, replacedSecret, wasStopped, awaits, isPreview, recorded }: IssuerRequest,
): Promise<{ existing: ExistingObjects | undefined; drift?: string[] }> {
  const isShared = isNew && stack !== undefined;
  const replaced = isShared && replacedSecret && { ...(last.issuer ?? issuer), secretName: replacedSecret };
  const [found, foreign, inUse = []] = await Promise.all([
    // If a cluster's own issuer has lost its signer, the cluster reports that without blocking the update.
    ownIssuerProblems(ports, issuer, path, stack === undefined && same(last.issuer, issuer)),
    isShared ? foreignIssuerProblems(ports, issuer, stack) : [],
    replaced && recorded
      ? // The update checks this again, with its own account.
        issuerInUseProblems(ports, replaced, recorded.names).catch(
          isPreview ? tolerate("not-found", "forbidden") : tolerate("not-found"),
        )
      : [],
  ]);
  refuse([
    ...(last.issuer ? changedCaProblems(last.issuer, issuer, path).map(withoutCode) : []),
    ...found.filter(({ missing }) => !(missing && awaits && isPreview)),
    ...foreign,
    ...inUse,
  ]);
  const objects = renderOwnedIssuer(issuer, stack);
  const [drift, existing] = await Promise.all([
    isNew || wasStopped ? [] : deletedObjects(ports, objects),
    findExisting(ports, objects, { recorded, before: last.existing, isNew }),
  ]);
  if (isPreview === false) await keepForeignFields(ports, objects, recorded);
  // An update with `--refresh` recreates the objects right after this check.
  for (const line of drift) ports.report.warn(isPreview ? line : `${line}, unless this is such an update`);
  return { existing, ...(drift.length > 0 && { drift }) };
}

/** Throws `Refusal` if a Certificate still needs the issuer. */
export async function assertUnused(ports: KubePorts, issuer: NamedIssuer): Promise<void> {
  // Without cert-manager, there are no Certificates.
  refuse((await issuerInUseProblems(ports, issuer).catch(tolerate("not-found"))) ?? []);
}

/** A self-signed CA takes about a second. */
const CA_DEADLINE_MS = 30_000;

/** Waits briefly for the CA's Secret. It does not fail, because a cluster's check says why its issuer is not ready. */
export async function awaitCa(
  { kube, clock }: KubePorts,
  { namespace, secretName }: Omit<NamedIssuer, "kind">,
): Promise<void> {
  const what = `Secret ${namespace}/${secretName} to be issued`;
  await waitFor({ clock, what, code: "ETCD_CERTIFICATE_NOT_ISSUED", deadlineMs: CA_DEADLINE_MS }, async () =>
    (await kube.get("v1", "Secret", namespace, secretName)) ? { done: undefined } : "it does not exist",
  ).catch(failedStep);
}
