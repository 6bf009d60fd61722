import * as z from "zod";
import { type Check, check, mapOf, scalar } from "../fields";

/** A qualified name, as in Kubernetes: an optional DNS domain and `/`, then a name. */
const LABEL_KEY: Check<string> = {
  test: (v) => /^([a-z0-9]([-a-z0-9.]*[a-z0-9])?\/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$/.test(v),
  rule: "must be the name of a label or annotation",
  fix: "Write a name such as `team` or `example.org/team`",
};

const LABEL_VALUE: Check<string> = {
  test: (v) => /^([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?$/.test(v),
  rule: "must be the value of a label: at most 63 letters, digits and `- _ .`",
  fix: "Use an annotation for longer text",
};

const NOT_SELECTING: Check<string> = {
  test: (v) => !/^(app\.kubernetes\.io\/(name|instance|component|managed-by)|controller-revision-hash)$/.test(v),
  rule: "is set by pulumi-etcd or by Kubernetes, and selects the members' pods",
  fix: "Choose another name",
};

const NOT_OWN: Check<string> = {
  test: (v) => !v.startsWith("pulumi-etcd/"),
  rule: "is reserved: pulumi-etcd reads the state of an update from such annotations",
  fix: "Choose another prefix",
};

/** Additional labels of an object. */
export const labels = () => mapOf(check(z.string(), LABEL_KEY, NOT_SELECTING), scalar(LABEL_VALUE));

/** Additional annotations of an object. */
export const annotations = () => mapOf(check(z.string(), LABEL_KEY, NOT_OWN), scalar());

/** Labels that a node must have. */
export const nodeLabels = () => mapOf(check(z.string(), LABEL_KEY), scalar(LABEL_VALUE));

/** cert-manager refuses its own annotations in `secretTemplate`, except this one. */
const NOT_MANAGING: Check<string> = {
  test: (v) =>
    !/^(pulumi-etcd|(controller\.)?cert-manager\.io)\//.test(v) || v === "cert-manager.io/allow-direct-injection",
  rule: "is reserved: pulumi-etcd and cert-manager recognize their objects by such names",
  fix: "Choose another prefix",
};

/** The keys for labels and annotations of an object with certificates. */
export const metadataKeys = (object: string) => ({
  labels: mapOf(check(z.string(), LABEL_KEY, NOT_SELECTING, NOT_MANAGING), scalar(LABEL_VALUE))
    .optional()
    .describe(`Additional labels of ${object}. Changing them reissues nothing and restarts no member.`),
  annotations: mapOf(check(z.string(), LABEL_KEY, NOT_MANAGING), scalar())
    .optional()
    .describe(
      `Additional annotations of ${object}, for example for a replicator or Reloader. Changing them reissues nothing and restarts no member.`,
    ),
});
