import type { ClusterConfig } from "../input";
import type { SettingsSpec } from "../types";
import { plainJson } from "./finish";

/** Drops empty sections and explicitly set defaults, because they change no flag. */
export function settingsSpec(settings: ClusterConfig["settings"]): SettingsSpec | undefined {
  const { autoCompaction, corruptionCheck, ...values } = settings ?? {};
  const { mode = "periodic", retention } = autoCompaction ?? {};
  return unlessEmpty({
    ...values,
    autoCompaction: retention === undefined || retention === "0" ? undefined : { mode, retention },
    corruptionCheck: unlessEmpty({ ...corruptionCheck, initial: corruptionCheck?.initial || undefined }),
  });
}

export function unlessEmpty<T extends object>(section: T): T | undefined {
  const set = plainJson(section);
  return Object.keys(set).length > 0 ? set : undefined;
}
