import { quote, shellScript } from "../../../../manifests";
import type { PreviousCertificate } from "../../../ports";
import { SECTION, sectionsOf } from "../scripts";

/** Lists the certificates in the same directories as these files, except for system CA directories. */
export function listingOf(paths: string[]): string {
  const folders = [...new Set(paths.map((path) => path.replace(/\/[^/]*$/, "")))].filter(
    (folder) => !/^(|\/etc|\/etc\/(ssl|pki\/tls)\/certs)$/.test(folder),
  );
  const files = [...paths.map(quote), ...folders.map((folder) => `${quote(folder)}/*`)];
  return `{ grep -ls "BEGIN CERTIFICATE" ${files.join(" ")} </dev/null || true; } | sort -u`;
}

/** Prints the certificates whose paths a command lists, without any key that is in the same file. */
export function previousCertificatesScript(listing: string): string {
  return shellScript([
    `${listing} | while read -r path; do`,
    `  echo "${SECTION}$path"`,
    `  sed -n '/BEGIN CERTIFICATE/,/END CERTIFICATE/p' "$path" 2>/dev/null || true`,
    "  echo",
    "done",
  ]);
}

export function readPreviousCertificates(host: string, output: string): PreviousCertificate[] {
  return Object.entries(sectionsOf(output)).map(([path, certificate]) => ({ host, path, certificate }));
}
