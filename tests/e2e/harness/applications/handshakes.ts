import type { Place, PodLog } from "./pod-logs";

/** How Go and Node say that one side did not accept the other. A connection that a restart ends is not among these. */
const REFUSAL = /\btls: |x509: |SSL routines|unable to verify|self.signed certificate|unable to get .*issuer/;

/** The lines about refused TLS handshakes of the pods with this label `app`: their own, and those of the members. */
export function refusedHandshakes(logs: PodLog[], app: string): { own: string[]; members: string[] } {
  const pods = logs.filter(({ labels }) => labels.app === app);
  const members = logs.filter(({ labels }) => labels["app.kubernetes.io/component"] === "member");
  if (pods.length === 0 || members.length === 0) throw new Error(`the logs of ${app} or of the members are missing`);
  const refusals = ({ text }: PodLog): string[] => text.split("\n").filter((line) => REFUSAL.test(line));
  const isTheirs = (line: string): boolean => pods.some(({ address }) => line.includes(`"remote-addr":"${address}:`));
  return { own: pods.flatMap(refusals), members: members.flatMap(refusals).filter(isTheirs) };
}

/** Expects that no handshake of the application was refused, and that so many of its containers were started. */
export function expectUnrefused(logs: PodLog[], app: string, starts: number): void {
  expect({ app, ...refusedHandshakes(logs, app) }).toEqual({ app, own: [], members: [] });
  const started = logs.filter(({ labels, isNew }) => isNew && labels.app === app);
  expect({ app, starts: started.length }).toEqual({ app, starts });
}

/** Keeps the present content of a Secret under another name. */
export async function copySecret({ kube, namespace }: Place, from: string, name: string): Promise<void> {
  const { data } = (await kube.get("v1", "Secret", from, namespace))!;
  await kube.apply({ apiVersion: "v1", kind: "Secret", metadata: { name, namespace }, data });
}
