import type { EtcdSpec, HostsAccess } from "../../config";

export interface PeerInputs {
  spec: EtcdSpec;
  access: HostsAccess;
  /** Set by `check`: whether the cluster was adopted without `tls.peer.membersOnly`, and has run without it since. */
  keepsOpenPeers?: true | undefined;
}

/** The inputs that change because an adopted cluster keeps its peer port as it was, also after `adopt` is removed. */
export function keepPeers(olds: Partial<PeerInputs>, { spec }: Pick<PeerInputs, "spec">): Partial<PeerInputs> {
  const wasAdopted = olds.keepsOpenPeers || olds.access?.adopt === true;
  if (!wasAdopted || !olds.spec?.tls || olds.spec.tls.peer || !spec.tls) return {};
  const { peer: _, ...tls } = spec.tls;
  return { keepsOpenPeers: true, ...(spec.defaulted?.includes("membersOnly") && { spec: { ...spec, tls } }) };
}
