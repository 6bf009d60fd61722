import { type ConfigProblem, joinPath, problem } from "../problems";
import { certificateOf } from "../source";
import type { EtcdSpec } from "../types";
import { flagsBeside } from "./flags-beside";
import { configuredUsers, gatewayActsAsServer, gatewayUserProblem } from "./gateway-user";
import { repeated } from "./repeated";

/** Whether updates manage etcd's users, or turn authentication on or off. */
export function maintainsUsers({ auth }: Pick<EtcdSpec, "auth">): boolean {
  return auth?.enabled !== undefined || auth?.users !== undefined;
}

/** `auth` settings that would prevent a user from connecting. */
export function* authProblems(spec: EtcdSpec): Iterable<ConfigProblem> {
  const { auth, tls } = spec;
  if (!auth) return;
  if (auth.jwt) yield* flagsBeside(spec, ["auth-token"], "auth.jwt", "Remove it");
  const server = certificateOf(tls, "server")?.commonName;
  if (server && gatewayActsAsServer(spec) && configuredUsers(spec).includes(server))
    yield gatewayUserProblem(spec, server, false);
  const showsCertificates = tls?.client.auth === "required";
  const users = auth.users ?? [];
  yield* repeated("auth.users", "name", users, "Remove one of the two");
  for (const [index, { name, secretName, permissions }] of users.entries()) {
    const path = `auth.users[${index}]`;
    if (secretName === undefined && !showsCertificates) {
      const rule = `is required, because ${name} has neither a password nor a client certificate`;
      const fix = `Name a Secret with its password. If ${name} already exists without one, etcd accepts none for it: first add a user with another name and a secretName, move the clients to it, and remove ${name}`;
      yield problem(joinPath(path, "secretName"), undefined, rule, fix);
    }
    for (const [number, { prefix, key }] of permissions.entries()) {
      if ((prefix === undefined) !== (key === undefined)) continue;
      const value = key === undefined ? {} : { prefix, key };
      const fix = 'Write `prefix: ""` to match every key';
      yield problem(`${path}.permissions[${number}]`, value, "must have either prefix or key", fix);
    }
  }
}
