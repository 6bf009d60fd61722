/** Changes of the source of Pulumi's Kubernetes plugin 4.25.0, the newest that is published as a Go module. */

import type { Edit } from "./source-edits.ts";

export const kubernetesPlugin = "github.com/pulumi/pulumi-kubernetes/provider/v4";

const inFile =
  (file: string) =>
  (from: string, to: string): Edit => ({ module: kubernetesPlugin, file, from, to });

const inAwait = inFile("pkg/await/await.go");
const inProvider = inFile("pkg/provider/provider.go");

/** The plugin's go.mod requires older libraries than the other programs of its module. These change no behaviour. */
export const forNewerLibraries: Edit[] = [
  inAwait("sigs.k8s.io/structured-merge-diff/v4/", "sigs.k8s.io/structured-merge-diff/v6/"),
  inFile("pkg/gen/schema.go")("Provider: pschema.ResourceSpec{", "Provider: &pschema.ResourceSpec{"),
];

/** What later releases do differently, as far as it concerns the objects of this package. */
export const asReleased: Edit[] = [
  // Since 4.29, an object is created with a POST under one fixed field manager, unless `upsertExistingObjects` is set.
  inAwait("type CreateConfig struct {\n", "type CreateConfig struct {\n\tUpserts bool\n"),
  inAwait(
    "if c.ServerSideApply {\n\t\t\t\tforce :=",
    "isPatch := kinds.IsPatchResource(c.URN, c.Inputs.GetKind())\nif c.ServerSideApply && (isPatch || c.Upserts) {\nforce :=",
  ),
  inAwait(
    "metav1.CreateOptions{\n\t\t\t\t\tFieldManager: c.FieldManager,",
    'metav1.CreateOptions{\nFieldManager: "pulumi-kubernetes",',
  ),
  inProvider("type kubeProvider struct {\n", "type kubeProvider struct {\n\tupserts bool\n"),
  inProvider(
    "\tenableServerSideApply := func() bool {",
    `upsert, isConfigured := vars["kubernetes:config:upsertExistingObjects"]
    if !isConfigured { upsert = os.Getenv("PULUMI_K8S_UPSERT_EXISTING_OBJECTS") }
    k.upserts = upsert == trueStr
    enableServerSideApply := func() bool {`,
  ),
  inProvider("await.CreateConfig{\n", "await.CreateConfig{\nUpserts: k.upserts,\n"),
  // Since 4.30, null values in inputs and outputs are kept.
  inProvider("SkipNulls: true", "SkipNulls: false"),
  inProvider("SkipNulls:    true", "SkipNulls: false"),
];
