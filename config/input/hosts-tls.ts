import { DEFAULT_RESTART } from "./constants";
import type { HostsConfig } from "./hosts";
import type { TlsInput } from "./tls";

/** The section `tls` of hosts, for the code that it shares with Kubernetes. That code passes `auth` on without reading it. */
export function asTlsInput(tls: NonNullable<HostsConfig["tls"]>): TlsInput {
  const { plaintextOnLoopback: _, ...client } = tls.client;
  return { restartPolicy: DEFAULT_RESTART, ...tls, client: client as TlsInput["client"] };
}
