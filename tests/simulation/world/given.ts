import type { Alias, EtcdSpec } from "../../../config";
import { authority, issue } from "./leaves";
import { tlsSpec } from "./specs";
import { renewalTime } from "./validity";
import type { World } from "./world";

/** Begins the names of Secrets that somebody else maintains; the CA's name follows it. */
const GIVEN = /^given-(.*)-(server|peer|client)$/;

/** All CAs that given Secrets have leaves of. */
const GIVEN_CAS = ["given", "given-next", "given-elsewhere", "others"];

export function isGiven(secretName: string): boolean {
  return GIVEN.test(secretName);
}

/** Somebody else has made the Secrets before a spec names them: with leaves of the CA that they are called after. */
export function provideSecrets(world: World, spec: EtcdSpec): void {
  for (const name of Object.values(spec.tls?.secrets ?? {})) {
    if (!world.certManager.secrets.has(name)) giveSecret(world, name, { ca: GIVEN.exec(name)![1]! });
  }
}

/** Somebody else writes a Secret. */
export function giveSecret(world: World, name: string, { ca, serial = 1 }: { ca: string; serial?: number }): void {
  const [from, alias] = [authority(ca), GIVEN.exec(name)![2] as Alias];
  const { certificates } = tlsSpec(world.spec.replicas).tls!;
  const { commonName, dnsNames, ipAddresses } = certificates.find((each) => each.alias === alias)!;
  const leaf = issue(from, { commonName, dnsNames, ipAddresses }, serial, world.certManager.issuersTime);
  world.certManager.giveSecret(name, { ...leaf, ca: from.certificate });
}

const leavesGiven = ({ certManager }: World) => [...certManager.secrets].filter(([name]) => isGiven(name));

/** When the next of the given Secrets is due to be written anew. */
export function nextGivenRenewal(world: World): number {
  return Math.min(...leavesGiven(world).map(([, { certificate }]) => renewalTime(certificate)));
}

/** Whoever maintains given Secrets writes those anew that are due, of the same CA. */
export function renewGiven(world: World): void {
  for (const [name, { certificate, ca }] of leavesGiven(world)) {
    if (renewalTime(certificate) > world.now()) continue;
    giveSecret(world, name, { ca: GIVEN_CAS.find((each) => authority(each).certificate === ca)! });
  }
}
