import * as z from "zod";
import { type Check, flag, list, section, text } from "../fields";
import { durationSeconds } from "../formats";
import { SIGN_METHODS } from "../jwt";
import { keyName } from "../terms";
import { GO_DURATION, NOT_EMPTY, OBJECT_NAME } from "./certificate";

/** etcd allows any bytes in a key, but a config has no use for them. */
const PRINTABLE: Check<string> = {
  test: (v) => /^[ -~]*$/.test(v),
  rule: "must be printable ASCII",
  fix: "Write keys such as `/orders/`",
};

const NOT_ROOT: Check<string> = {
  test: (v) => v !== "root",
  rule: "must not be root",
  fix: () => `Remove it from the list: ${keyName("auth.secretName")} configures root`,
};

const permission = section({
  prefix: text(PRINTABLE)
    .optional()
    .describe('A key prefix. `""` matches every key. Each permission needs either this or `key`.'),
  key: text(NOT_EMPTY, PRINTABLE).optional().describe("A single key."),
  access: z
    .enum(["read", "write", "readwrite"])
    .prefault("readwrite")
    .describe("Whether the user may `read` these keys, `write` them, or do both (`readwrite`)."),
});

const user = section({
  name: text(NOT_EMPTY, NOT_ROOT).describe("Name of the user, and of its role in etcd."),
  secretName: text(OBJECT_NAME)
    .optional()
    .describe(
      "Name of a Secret of any type in the cluster's namespace, with this user's `username` and `password`. The next update applies a changed password, and ends open watches with a rolling restart. etcd accepts no password for a user created without one. Default: no password; the user presents a client certificate with its name as the common name.",
    ),
  permissions: list(permission).prefault([]).describe("The keys that the user may read and write. Default: none."),
});

const SECRET_KEY: Check<string> = {
  test: (v) => /^[\w.-]+$/.test(v),
  rule: "must be a key of the Secret: letters, digits and `- _ .`",
  fix: "Write a name such as `jwt-token.pem`, not the private key itself",
};

const LIFETIME: Check<string> = {
  test: (v) => durationSeconds(v)! >= 10,
  rule: "must be at least 10s",
  fix: "Write a duration such as `10m`",
};

const jwt = section({
  secretName: text(OBJECT_NAME).describe("Name of a Secret in the cluster's namespace."),
  key: text(SECRET_KEY).describe(
    "The Secret key that holds the PEM private key, or the shared secret for an `HS*` method.",
  ),
  signMethod: z.enum(SIGN_METHODS).prefault("RS256").describe("Signing algorithm. It must match the key."),
  ttl: text(GO_DURATION, LIFETIME)
    .prefault("5m")
    .describe("Maximum lifetime of a token. Using the token does not extend it."),
});

export const auth = section({
  secretName: text(OBJECT_NAME).describe(
    "Name of a Secret of any type in the cluster's namespace, with the `username` and `password` of a user with the root role. Updates and snapshots authenticate as this user. The password is never stored in the state. Required in every `auth` section. If you manage authentication by hand and `tls.client.auth` is `required`, the cluster's client certificate identifies root, so you need `auth` only to add or remove TLS.",
  ),
  enabled: flag()
    .optional()
    .describe(
      "Whether clients must authenticate. `true` first creates the root user with the Secret's password and the users in `users`, then enables authentication. Give all clients their credentials first. Default: authentication is left unchanged.",
    ),
  jwt: jwt
    .optional()
    .describe(
      "Issues JWTs for password logins. They survive member restarts, but become invalid after `ttl`, or when the key or any user or role changes. Changes trigger a rolling restart. Default: etcd's simple tokens, which a member forgets when it restarts.",
    ),
  users: list(user)
    .optional()
    .describe(
      "Users that updates create and maintain, each with a role of the same name. Removing a user from the list deletes it for good, but removing the whole list deletes none. If a user loses read access, a rolling restart ends its open watches. Other users and roles are left alone.",
    ),
});
