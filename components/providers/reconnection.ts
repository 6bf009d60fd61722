import type { Connection } from "./connection";

/** Pulumi passes only stored outputs to a refresh or deletion, so these must have the present connection. */
export function isReconnected({ connection: before }: Connected, { connection: now }: Connected): boolean {
  // A preview may not know it.
  if (typeof now === "string") return true;
  return (["kubeconfig", "context", "cluster", "deleteUnreachable"] as const).some(
    (key) => before?.[key] !== now?.[key],
  );
}

interface Connected {
  connection?: Connection | undefined;
}

/** The connections that the program has in this command. Those of two namespaces may have different rights. */
const present = new Map<string, Connection>();

type Placed = Connected & { namespace?: string; spec?: { namespace: string }; place?: { namespace: string } };

function keysOf({ connection, namespace, spec, place }: Placed): string[] {
  const kubernetes = connection?.kubeSystem;
  return kubernetes ? [`${kubernetes} ${namespace ?? (spec ?? place)?.namespace}`, kubernetes] : [];
}

export function noteConnection(news: Placed): void {
  for (const key of keysOf(news)) present.set(key, news.connection!);
}

/** A resource that this update removes gets no update first. It uses the connection of its neighbours. */
export function withPresentConnection<I extends Placed>(outputs: I): I {
  const [connection] = keysOf(outputs).flatMap((key) => present.get(key) ?? []);
  return connection ? { ...outputs, connection } : outputs;
}
