import { type EtcdSpec, electionTimes, keyName } from "../../config";
import type { Findings } from "../update";

/*
 * A stopping member first drains its gRPC port, until all streams are closed or its request timeout passes. During that
 * time, a dedicated HTTP port stays open without a backend. No etcd flag changes this order.
 */

/** The line for a plan that stops members with `settings.httpPort`. */
export function httpPortRisks({ steps }: Findings, previous: EtcdSpec | undefined): string[] {
  const stops = steps.some(({ kind }) => kind === "restart" || kind === "remove");
  return previous && stops && hasOwnHttpPort(previous) ? [`HTTP clients must retry: ${failure(previous)}`] : [];
}

/** The line for a config that turns `settings.httpPort` on, including for a new cluster. */
export function httpPortNotes(previous: EtcdSpec | undefined, spec: EtcdSpec): string[] {
  if (!hasOwnHttpPort(spec) || (previous && hasOwnHttpPort(previous))) return [];
  return [`keep ${keyName("settings.httpPort")} only if your clients use gRPC, or retry: ${failure(spec)}`];
}

function hasOwnHttpPort({ settings, tls }: EtcdSpec): boolean {
  return settings?.httpPort !== undefined && !tls?.client?.alsoPlaintext;
}

function failure(spec: EtcdSpec): string {
  const seconds = 5 + Math.ceil((2 * electionTimes(spec).election) / 1000);
  return `while a member stops, its port ${spec.settings!.httpPort} answers 503 for up to ${seconds} s, so a retry needs a new connection (docs/http-port.md)`;
}
