import type { KubeObject } from "./types";

// The API server keeps two fields that an apply leaves out, so their removal must be explicit. It fills in
// `serviceAccountName` from the deprecated `serviceAccount` alias, which it set itself, and copies `ipFamilyPolicy`
// from the existing Service.

type Fields = Record<string, unknown>;

/** Path of the pod spec within `spec`. A PetSet is stored as applied, so it has no alias. */
const POD_SPEC: Record<string, string[]> = {
  StatefulSet: ["template", "spec"],
  CronJob: ["jobTemplate", "spec", "template", "spec"],
};

/** The ServiceAccount that the pod template of a StatefulSet or CronJob names. */
export function accountOf({ kind, spec }: KubeObject): string | undefined {
  return podSpecOf(kind, spec)?.serviceAccountName as string | undefined;
}

function podSpecOf(kind: string, spec: unknown): Fields | undefined {
  return POD_SPEC[kind]?.reduce((fields, key) => fields?.[key] as Fields | undefined, spec as Fields | undefined);
}

/** Field managers that write the config. */
const OURS = /^pulumi-(etcd$|(resource-)?kubernetes)/;

/** Whether `previous` has a ServiceAccount that the object does not name, and that no other tool has set. */
export function dropsAccount(object: KubeObject, previous: KubeObject): boolean {
  if (accountOf(object) || !accountOf(previous)) return false;
  const { managedFields = [] } = previous.metadata as { managedFields?: { manager?: string }[] };
  return !managedFields.some(
    (entry) => !OURS.test(entry.manager ?? "") && JSON.stringify(entry).includes('"f:serviceAccountName"'),
  );
}

function replaced(fields: Fields, [key, ...rest]: string[], value: Fields): Fields {
  return key === undefined ? value : { ...fields, [key]: replaced(fields[key] as Fields, rest, value) };
}

/** Adds resets, so that applying the object over `previous` has the same result as applying it to an empty cluster. */
export function withResets(object: KubeObject, previous: KubeObject | undefined): KubeObject {
  const { kind, spec } = object;
  if (previous && dropsAccount(object, previous)) {
    // Empty fields are not stored.
    const pod = { ...podSpecOf(kind, spec), serviceAccountName: "", serviceAccount: "" };
    return { ...object, spec: replaced(spec as Fields, POD_SPEC[kind]!, pod) };
  }
  if (!(previous?.spec as Fields | undefined)?.ipFamilyPolicy || (spec as Fields).ipFamilyPolicy) return object;
  return { ...object, spec: { ...(spec as Fields), ipFamilyPolicy: "SingleStack" } };
}
