import { type Check, section, text } from "../fields";
import { OBJECT_NAME } from "./certificate";

const OBJECT_KEY: Check<string> = {
  test: (v) => /^[-._a-zA-Z0-9]{1,253}$/.test(v) && v !== "." && v !== "..",
  rule: "must be a key of a ConfigMap or Secret: letters, digits, `-`, `_` and `.`",
  fix: "Write the key as it appears in the object, such as `ca.crt`",
};

/** CA certificates in a ConfigMap or Secret. */
export const caReference = (kind: string) =>
  section({
    name: text(OBJECT_NAME).describe(`Name of a ${kind} in the cluster's namespace.`),
    key: text(OBJECT_KEY).prefault("ca.crt").describe("Key that contains the certificates."),
  });
