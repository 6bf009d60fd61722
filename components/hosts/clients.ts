import * as pulumi from "@pulumi/pulumi";
import { applicationAlias, applicationOf, describeProblem, keyName } from "../../config";
import { readingArgsOf, runError } from "../arguments/run-error";
import { inBase64 } from "../certificates/client-files";
import type { EtcdClient } from "../certificates/client-types";
import type { OwnLeaf } from "../certificates/own-ca";
import { dependingOn } from "../resources/depending-on";

/** What an application needs to connect to members on hosts. A resource that uses these outputs waits for the members. */
export type EtcdHostsClient = Pick<EtcdClient, "endpoints" | "httpEndpoints" | "files" | "secretData">;

export interface ClientSources extends Pick<EtcdHostsClient, "endpoints" | "httpEndpoints"> {
  /** The name of the component. */
  name: string;
  leaves: OwnLeaf[];
  caBundle: pulumi.Output<string | undefined>;
  /** The members trust a certificate only after this resource has finished. */
  rollout: pulumi.Resource;
}

export function clientOf(application: string, sources: ClientSources): EtcdHostsClient {
  const { name, leaves, caBundle, rollout, endpoints, httpEndpoints } = sources;
  const secret = (pem: pulumi.Output<string | undefined>): pulumi.Output<string> =>
    pulumi.secret(dependingOn(pem, [rollout])) as pulumi.Output<string>;
  const files: EtcdHostsClient["files"] = () => {
    const { certificate, key } = readingArgsOf(name, () => leafOf(application, leaves));
    return { "ca.crt": secret(caBundle), "tls.crt": secret(certificate), "tls.key": secret(key) };
  };
  return { endpoints, httpEndpoints, files, secretData: () => inBase64(files()) };
}

function leafOf(application: string, leaves: OwnLeaf[]): OwnLeaf {
  const leaf = leaves.find(({ alias }) => alias === applicationAlias(application));
  if (leaf) return leaf;
  const names = leaves.flatMap(({ alias }) => applicationOf(alias) ?? []);
  const others =
    names.length > 0 ? `, or use one of its names: ${names.join(", ")}` : `, which needs ${keyName("tls.ca")} or caKey`;
  const quoted = JSON.stringify(application);
  const fix = `Add { name: ${quoted} } to ${keyName("tls.clients")}${others}`;
  throw runError(
    describeProblem({ path: `client(${quoted})`, rule: "the cluster has no certificate for this application", fix }),
  );
}
