import * as z from "zod";
import { type Check, flag, list, section, text } from "../fields";
import { durationSeconds } from "../formats";
import { SIGN_METHODS } from "../jwt";
import { GO_DURATION, NOT_EMPTY, OBJECT_NAME } from "./certificate";

/** Keys of other characters are possible in etcd, but nobody writes them into a config. */
const PRINTABLE: Check<string> = {
  test: (v) => /^[ -~]*$/.test(v),
  rule: "must be printable ASCII",
  fix: "Write keys such as `/orders/`",
};

const NOT_ROOT: Check<string> = {
  test: (v) => v !== "root",
  rule: "must be another user than root, which etcd:auth.secretName names",
  fix: "Remove it from the list",
};

const permission = section({
  prefix: text(PRINTABLE)
    .optional()
    .describe('The keys that begin with this text. `""` means every key. Each permission needs either this or `key`.'),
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
      "Name of a Secret of any type in the cluster's namespace, with `username` and `password` of this user. A changed password is set by the next update, which invalidates the user's tokens. etcd accepts no password for a user that was created without one. By default the user has no password, and presents a client certificate with its name as the common name.",
    ),
  permissions: list(permission).prefault([]).describe("The keys that the user may read and write. Default: none."),
});

const SECRET_KEY: Check<string> = {
  test: (v) => /^[\w.-]+$/.test(v),
  rule: "must be the name of an entry in the Secret: letters, digits and `- _ .`",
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
    "The entry of that Secret that holds the private key in PEM. With an `HS*` method, it holds the shared secret instead.",
  ),
  signMethod: z.enum(SIGN_METHODS).prefault("RS256").describe("The algorithm, which must fit the key."),
  ttl: text(GO_DURATION, LIFETIME)
    .prefault("5m")
    .describe("How long a token is valid at most. Using it does not extend that time."),
});

export const auth = section({
  secretName: text(OBJECT_NAME).describe(
    "Name of a Secret of any type in the cluster's namespace, with `username` and `password` of a user with the role root. Updates and snapshots sign in as this user, and the password is never stored in the state. Every `auth` section needs this key. If you manage authentication by hand and `tls.client.auth` is `required`, you can leave all of `auth` out, because the cluster's client certificate identifies root. You then need it only to add or remove TLS.",
  ),
  enabled: flag()
    .optional()
    .describe(
      "Whether every client must sign in as a user. `true` creates the user root with the password in the Secret, and the users of `users`, before it turns authentication on. Give all clients their users first. Default: authentication stays as it is.",
    ),
  jwt: jwt
    .optional()
    .describe(
      "Members issue signed tokens for passwords. These survive restarts of members, but become invalid after `ttl`, with another key, and with every change of any user or role. A change restarts the members. Default: etcd's simple tokens, which a member forgets when it restarts.",
    ),
  users: list(user)
    .optional()
    .describe(
      "Users that updates create and maintain, each with a role of the same name. A user that is removed from the list is deleted, but removing the whole list deletes none. Other users and roles stay as they are.",
    ),
});
