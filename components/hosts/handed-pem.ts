import * as pulumi from "@pulumi/pulumi";
import {
  type LeafFiles,
  orFault,
  PemError,
  type PemLeaf,
  readCas,
  readLeaf,
  type SavedFile,
  samePem,
} from "../../config";
import { isDeferred, mapInput } from "../arguments/inputs";
import { readingArgsOf, runError } from "../arguments/run-error";

type HandedFiles = Record<keyof LeafFiles, pulumi.Input<string>>;

/** Returns the `ca` argument in the form that members get. Throws `RunError` as soon as it is known to be invalid. */
export function handedCa(component: string, ca: pulumi.Input<string> | undefined): pulumi.Input<string> | undefined {
  if (ca === undefined) return undefined;
  return mapInput(ca, (file) =>
    spacedAs(
      file,
      demand(component, "", () => readCas(file ?? "")),
    ),
  );
}

/** Like `handedCa`, for the `certificates` argument. */
export function handedLeaves(
  component: string,
  certificates: Record<string, HandedFiles | undefined> = {},
): Record<string, pulumi.Input<PemLeaf>> {
  const given = Object.entries(certificates);
  return Object.fromEntries(
    given.flatMap(([alias, files]) => (files ? [[alias, handedLeaf(component, alias, files)]] : [])),
  );
}

function handedLeaf(component: string, alias: string, files: HandedFiles): pulumi.Input<PemLeaf> {
  const read = ({ certificate = "", key = "" }: Partial<LeafFiles> = {}): PemLeaf => {
    const leaf = demand(component, `certificates.${alias}.`, () => readLeaf({ certificate, key }));
    return { certificate: spacedAs(certificate, leaf.certificate), key: spacedAs(key, leaf.key) };
  };
  const isLate = [files, files.certificate, files.key].some(isDeferred);
  return isLate ? pulumi.output(files).apply(read) : read(files as LeafFiles);
}

function demand<T>(component: string, prefix: string, read: () => T): T {
  return readingArgsOf(component, () => {
    const found = orFault(read);
    if (found instanceof PemError) throw runError(`${prefix}${found.file}: ${found.message}`);
    return found;
  });
}

/** Keeps the original text if only empty lines differ, because a cloud may replace a machine whose user data changes. */
function spacedAs(given: SavedFile, written: string): string {
  return typeof given === "string" && samePem(given, written) ? given : written;
}
