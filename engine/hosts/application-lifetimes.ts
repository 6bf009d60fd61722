import { applicationOf, type LeafAlias } from "../../config";
import { layoutOf, quote } from "../../manifests";
import type { HandedClients } from "../action";
import { type LeafTerm, WARN_MS } from "../checks";
import { type HostsCluster, type KnownCertificate, readRecord } from "../cluster";
import { anchorsOf, certificatesOf, endOf, keyIdOf, serialOf } from "../x509";

/**
 * The applications that may still use a certificate which an update has replaced. The record for revocations has the
 * dates of those. `ca`: the CAs of the current certificates (PEM).
 */
export async function applicationLifetimes(
  cluster: HostsCluster,
  applications: HandedClients,
  ca: string,
): Promise<LeafTerm[]> {
  const { spec, ports } = cluster;
  const entries = Object.entries(applications);
  if (entries.length === 0) return [];
  const { clients = {} } = (await readRecord(cluster)) ?? {};
  const replaced = entries.flatMap(([name, { certificate = "" } = {}]) => {
    const [alias, [leaf]] = [name as LeafAlias, certificatesOf(certificate)];
    if (!leaf) return [];
    const lifetime = endOf(leaf) - leaf.validFromDate.getTime();
    const since = Math.min(...anchorsOf(certificate, ca).map(({ validFromDate }) => validFromDate.getTime()));
    // A certificate of an earlier CA has already stopped working. It has another key, and is older than this CA.
    const isTrusted = ({ key, expires }: KnownCertificate): boolean =>
      key === keyIdOf(leaf) || Date.parse(expires) - lifetime >= since;
    return (clients[alias]?.certificates ?? [])
      .filter((each) => each.serial !== serialOf(leaf) && isTrusted(each))
      .map(({ serial, expires }) => ({ alias, leaf, serial, ends: Date.parse(expires) }));
  });
  const isNear = replaced.some(({ ends }) => ends - ports.clock.now() < WARN_MS);
  const marks = isNear ? await ports.hosts.restartMarks() : [];
  return replaced.flatMap(({ alias, leaf, serial, ends }): LeafTerm[] => {
    const always = `${layoutOf(spec.hosts!).restarted}${alias}`;
    const once = `${always}.${serial}`;
    if (marks.includes(once) || marks.includes(always)) return [];
    const confirm = `\`sudo touch ${quote(once)}\` on one of the hosts`;
    const former = { ends, confirm, declare: `run \`sudo touch ${quote(always)}\`` };
    const by = `the application ${applicationOf(alias)}`;
    return [{ alias, ends: endOf(leaf), loaded: { by, from: undefined, isElsewhere: true, former } }];
  });
}
