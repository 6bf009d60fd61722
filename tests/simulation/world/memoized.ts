import { frozen } from "./frozen";

/**
 * The functions of a module whose names begin with one of `prefixes`, each computed once for the same arguments.
 *
 * Rendering and verifying certificates are pure, and most of a simulated walk's time: with this, thousands of
 * schedules fit into a minute. Results are frozen, since they are shared.
 */
export function memoized<M extends object>(module: M, prefixes: string[]): M {
  const entries = Object.entries(module).map(([name, value]) => {
    const pure = typeof value === "function" && prefixes.some((prefix) => name.startsWith(prefix));
    return [name, pure ? once(value as (...args: unknown[]) => unknown) : value];
  });
  return Object.fromEntries(entries) as M;
}

/** The calls that begin with the same arguments. A key made of all arguments would copy and hash every PEM text again. */
interface Calls {
  known?: { result: unknown };
  next?: Map<unknown, Calls>;
}

function once(compute: (...args: unknown[]) => unknown) {
  const all: Calls = {};
  return (...args: unknown[]) => {
    const call = args.reduce<Calls>(withValue, all);
    call.known ??= { result: frozen(compute(...args)) };
    return call.known.result;
  };
}

const [CERTIFICATE, FIELDS, END] = [Symbol(), Symbol(), Symbol()];

/** What is frozen cannot change, so its identity stands for it; anything else is told apart by what it holds. */
function withValue(calls: Calls, value: unknown): Calls {
  if (typeof value !== "object" || value === null) return withKey(calls, value);
  // A certificate has no properties of its own to be told apart by, and caches inside, so that it cannot be frozen.
  if ("fingerprint256" in value) return withKey(withKey(calls, CERTIFICATE), value.fingerprint256);
  if (Object.isFrozen(value)) return withKey(calls, value);
  let inside = withKey(calls, FIELDS);
  for (const [name, part] of Object.entries(value)) inside = withValue(withKey(inside, name), part);
  return withKey(inside, END);
}

function withKey(calls: Calls, key: unknown): Calls {
  calls.next ??= new Map();
  const known = calls.next.get(key);
  if (known) return known;
  const added: Calls = {};
  calls.next.set(key, added);
  return added;
}
