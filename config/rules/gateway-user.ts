import { GATEWAY_USER } from "../bugs/table";
import { type ConfigProblem, problem } from "../problems";
import { qualifiedUsers } from "../qualified-users";
import { keyName } from "../terms";
import type { EtcdSpec } from "../types";
import { fixOf } from "../versions";

/*
 * etcd's HTTP gateway connects to its member with the server certificate. It should ignore that certificate's common
 * name, but does so only if the request has an Accept header.
 */

/** Whether a client without a user can act as the user that the server certificate names. */
export function gatewayActsAsServer({ tls, extraArgs, version }: EtcdSpec): boolean {
  const hasNames = tls?.client.allowedNames !== undefined || "client-cert-allowed-hostname" in extraArgs;
  const hasGateway = !hasNames && extraArgs["enable-grpc-gateway"] !== "false";
  return tls?.client.auth === "required" && hasGateway && fixOf(GATEWAY_USER, version) !== undefined;
}

/** The users that the config has, or relies on. */
export function configuredUsers(spec: EtcdSpec): string[] {
  if (!spec.auth || spec.auth.enabled === false) return [];
  const listed = ["root", ...(spec.auth.users ?? []).map(({ name }) => name)];
  return [...listed, ...qualifiedUsers(spec).flatMap(({ name, short }) => (listed.includes(short) ? [name] : []))];
}

/** `commonName`: that of the server certificate. `isSupplied`: whether somebody else issues it. */
export function gatewayUserProblem({ hosts }: EtcdSpec, commonName: string, isSupplied: boolean): ConfigProblem {
  const supplied = hosts ? "certificates.server" : "tls.secrets.server";
  const rename = isSupplied
    ? "Issue it with another common name"
    : `Add \`{ alias: "server", commonName: "etcd-server" }\` to ${keyName("tls.certificates")}, or any other name that no user has`;
  return problem(
    isSupplied ? supplied : "tls.certificates[server].commonName",
    commonName,
    "the server certificate's common name must not be an etcd user, because clients of etcd's HTTP gateway could act as that user without a password",
    `${rename}, or delete the user. If all clients use gRPC, you can set ${keyName("extraArgs.enable-grpc-gateway")} to false instead`,
  );
}
