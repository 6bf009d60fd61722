import type * as pulumi from "@pulumi/pulumi";
import { applicationOf, certificateOf, type TlsSpec } from "../../config";
import type { OwnLeaf } from "../certificates/own-ca";
import { recordedChildren, recordedChildrenBySuffix } from "../resources/recorded-children";

/* Hosts never see the certificates of applications, so the program tells the engine which ones it could revoke. */

export function handedApplications(issued: OwnLeaf[], own: TlsSpec | undefined): object | undefined {
  const entries = issued
    .filter(({ alias }) => applicationOf(alias) !== undefined)
    .map(({ alias, certificate }) => [alias, { certificate, generation: certificateOf(own, alias)!.generation ?? 1 }]);
  return entries.length > 0 ? Object.fromEntries(entries) : undefined;
}

interface Last {
  applications?: object | undefined;
  revocations?: object | undefined;
}

/** What the last update has stored. If it has not listed the applications, their certificates are in the state. */
export async function lastOfHosts(component: pulumi.Resource): Promise<Last | undefined> {
  const [[last], signed] = await Promise.all([
    recordedChildren<Last>(component, "pulumi-nodejs:dynamic/etcd:HostRollout"),
    recordedChildrenBySuffix<{ certPem: string }>(
      component,
      "tls:index/locallySignedCert:LocallySignedCert",
      /^-client-/,
    ),
  ]);
  if (!last) return undefined;
  const { applications, revocations } = last;
  // An update that has stored a record has listed them, even if there were none.
  const unlisted = revocations
    ? []
    : signed.map(([suffix, { certPem }]) => [suffix.slice(1), { certificate: certPem }]);
  return { applications: applications ?? Object.fromEntries(unlisted), revocations };
}
