import type { AccountChange, Accounts, Permission } from "../ports";

/* Which changes take access away. etcd checks a watch only when it opens, so only a restart ends one. */

type Right = "read" | "write";

/** As a range's end, this byte means that it has none. */
const NO_END = "\0";

/** The rights that `before` gives on some key, and `after` does not. */
export function lostRights(before: Permission[], after: Permission[]): Right[] {
  return (["read", "write"] as const).filter((right) => {
    const gives = ({ access }: Permission): boolean => access === right || access === "readwrite";
    return before.some((old) => gives(old) && !after.some((each) => gives(each) && covers(each, old)));
  });
}

function covers(outer: Permission, inner: Permission): boolean {
  if (outer.rangeEnd === "") return inner.rangeEnd === "" && inner.key === outer.key;
  if (inner.key < outer.key) return false;
  if (outer.rangeEnd === NO_END) return true;
  if (inner.rangeEnd === "") return inner.key < outer.rangeEnd;
  return inner.rangeEnd !== NO_END && inner.rangeEnd <= outer.rangeEnd;
}

/** Whether somebody may have a watch that they could not open after these changes. */
export function outlivedByWatches(live: Accounts, changes: AccountChange[]): boolean {
  if (!live.on || changes.some(({ kind }) => kind === "disable")) return false;
  return (
    changes.some(({ kind }) => kind === "delete-user" || kind === "delete-role" || kind === "set-password") ||
    Object.entries(live.roles).some(([role, has]) =>
      lostRights(has, permissionsAfter(has, role, changes)).includes("read"),
    )
  );
}

function permissionsAfter(has: Permission[], role: string, changes: AccountChange[]): Permission[] {
  return changes.reduce((now, change) => {
    if ((change.kind !== "grant" && change.kind !== "revoke") || change.role !== role) return now;
    const { key, rangeEnd } = change.permission;
    const others = now.filter((each) => each.key !== key || each.rangeEnd !== rangeEnd);
    return change.kind === "grant" ? [...others, change.permission] : others;
  }, has);
}
