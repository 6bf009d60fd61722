import * as z from "zod";
import { type Check, check, mapOf, scalar, section } from "../fields";
import { isDnsSubdomain } from "../formats";
import { keyName } from "../terms";

/** A qualified name, as in Kubernetes: an optional DNS domain and `/`, then a name. */
const LABEL_KEY: Check<string> = {
  test: (v) => /^([a-z0-9]([-a-z0-9.]*[a-z0-9])?\/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$/.test(v),
  rule: "must be a valid label or annotation name",
  fix: "Write a name such as `team` or `example.org/team`",
};

const LABEL_VALUE: Check<string> = {
  test: (v) => /^([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?$/.test(v),
  rule: "must be a label value: at most 63 letters, digits and `- _ .`",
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

/** cert-manager rejects its own annotations in `secretTemplate`, except this one. */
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
    .describe(`Additional labels for ${object}. Changing them causes no reissue or restart.`),
  annotations: mapOf(check(z.string(), LABEL_KEY, NOT_MANAGING), scalar())
    .optional()
    .describe(
      `Additional annotations for ${object}, such as for a replicator or Reloader. Changing them causes no reissue or restart.`,
    ),
});

const VALID_PREFIX: Check<string> = {
  ...LABEL_KEY,
  test: (v) => !v.includes("/") || isDnsSubdomain(v.split("/")[0]!),
};

/** On some of the objects, each of these would change what a controller or Pulumi does. */
const NOT_STEERING: Check<string> = {
  test: (v) =>
    !/^(pulumi\.com|(apps|batch|statefulset|service|kubectl|pv|volume|volume\.beta)\.kubernetes\.io)\//.test(v) &&
    !["job-name", "controller-uid", "kubernetes.io/metadata.name"].includes(v),
  rule: "is reserved: Kubernetes or Pulumi would act on it, so it cannot be on every object",
  fix: () => `Choose another name, or set it for one kind of object, as with ${keyName("service.annotations")}`,
};

/** Kubernetes allows 256 KiB. A PVC carries the annotations twice, and other tools need space too. */
const FITS_EVERYWHERE: Check<Record<string, string>> = {
  test: (all) => Buffer.byteLength(JSON.stringify(all)) <= 32 * 1024,
  rule: "must not exceed 32 KiB in total",
  fix: "Shorten the values",
};

const commonName = (): z.ZodString =>
  check(z.string(), LABEL_KEY, VALID_PREFIX, NOT_SELECTING, NOT_MANAGING, NOT_STEERING);

export const commonMetadata = section({
  labels: mapOf(commonName(), scalar(LABEL_VALUE)).optional().describe("Labels for every object."),
  annotations: check(mapOf(commonName(), scalar()), FITS_EVERYWHERE)
    .optional()
    .describe("Annotations for every object."),
});
