import { DEFAULT_RESTART } from "./constants";
import type { HostsConfig } from "./hosts";
import type { TlsInput } from "./tls";

/** Converts the `tls` section of hosts for code shared with Kubernetes, which passes `auth` through unread. */
export function asTlsInput(tls: NonNullable<HostsConfig["tls"]>): TlsInput {
  const { plaintextOnLoopback: _, ...client } = tls.client;
  return { restartPolicy: DEFAULT_RESTART, ...tls, client: client as TlsInput["client"] };
}
