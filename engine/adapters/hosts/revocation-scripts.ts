import type { HostsSpec } from "../../../config";
import {
  CRL_FILE,
  LIST_FILE,
  type ListFiles,
  layoutOf,
  makeFolder,
  PUT,
  putFile,
  quote,
  rootFile,
  shellScript,
} from "../../../manifests";
import { SECTION } from "./scripts";

/** Prints the sections `json` and `crl`. They are empty if the files are missing. */
export function readRevocationsScript(hosts: HostsSpec): string {
  const { revocations } = layoutOf(hosts);
  return shellScript([
    `echo "${SECTION}crl"`,
    `base64 ${quote(`${revocations}/${CRL_FILE}`)} 2>/dev/null || true`,
    `echo "${SECTION}json"`,
    `cat ${quote(`${revocations}/${LIST_FILE}`)} 2>/dev/null || true`,
  ]);
}

/** The list reaches the disk before it replaces the old one, because a member refuses everybody if it is empty. */
export function writeRevocationsScript(hosts: HostsSpec, { json, crl }: ListFiles): string {
  const { revocations } = layoutOf(hosts);
  const [path, next] = [quote(`${revocations}/${CRL_FILE}`), quote(`${revocations}/next.crl`)];
  return shellScript([
    ...PUT,
    `(umask 022; mkdir -p ${quote(hosts.configDir)})`,
    ...makeFolder({ path: revocations, mode: "0755", owner: "root:root" }),
    `echo ${quote(crl)} | base64 -d | put ${next} 0644 root:root`,
    `test -s ${next}`,
    `sync ${next}`,
    `mv -f ${next} ${path}`,
    ...putFile(rootFile(`${revocations}/${LIST_FILE}`, json)),
  ]);
}
