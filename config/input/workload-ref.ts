import { isDnsSubdomain } from "../formats";

/** The spellings that kubectl accepts for each kind. */
const KINDS = {
  deployment: /^deploy(ments?)?(\.apps)?$/i,
  statefulset: /^(sts|statefulsets?)(\.apps)?$/i,
  daemonset: /^(ds|daemonsets?)(\.apps)?$/i,
};

/** Normalizes `deploy/web` to `deployment/web`; undefined if the text names no restartable workload. */
export function canonicalWorkload(given: string): string | undefined {
  const [spelling = "", name = "", ...rest] = given.split("/");
  const kind = Object.entries(KINDS).find(([, pattern]) => pattern.test(spelling))?.[0];
  return kind && isDnsSubdomain(name) && rest.length === 0 ? `${kind}/${name}` : undefined;
}
