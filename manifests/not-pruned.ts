import type { KubeObject } from "./types";

/*
 * If Argo CD tracks by label, an Application claims every object whose app.kubernetes.io/instance label has its name, and
 * prunes those that are not in its repository. The label is in the workload's selector, so it has to stay.
 */

type Annotations = Record<string, string>;

/** Each annotation is a list of options, separated by commas. */
const OPTIONS: Record<string, string[]> = {
  "argocd.argoproj.io/compare-options": ["IgnoreExtraneous"],
  "argocd.argoproj.io/sync-options": ["Prune=false", "Delete=false"],
};

/** The annotations that an object with the `present` ones needs in addition. Options that somebody has set are kept. */
export function againstPruning(present: Annotations = {}): Annotations {
  const nameOf = (option: string): string => option.split("=")[0]!.trim();
  return Object.fromEntries(
    Object.entries(OPTIONS).flatMap(([key, options]) => {
      const given = present[key] ? present[key].split(",") : [];
      const missing = options.filter((option) => !given.map(nameOf).includes(nameOf(option)));
      return missing.length > 0 ? [[key, [...given, ...missing].join(",")]] : [];
    }),
  );
}

export function withoutPruning(annotations: Annotations | undefined): Annotations {
  return { ...annotations, ...againstPruning(annotations) };
}

/** The object, with the annotations that keep Argo CD from pruning it. */
export function neverPruned<T extends KubeObject>(object: T): T {
  return { ...object, metadata: { ...object.metadata, annotations: withoutPruning(object.metadata.annotations) } };
}
