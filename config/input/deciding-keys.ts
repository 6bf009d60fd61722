/** Component keys that determine which resources exist. Pulumi must know their values when the program runs. */
const DECIDING = [
  /^(defaults|name|replicas|createNamespace|protect|adopt)$/,
  /^workload(\.kind)?$/,
  /^service(\.(perMember|stablePeers))?$/,
  /^(networkPolicy(\.egress)?|monitoring(\.(podMonitor|rules))?)$/,
  /^auth(\.(enabled|users))?$/,
  /^backup(\.s3|\.remote|\.volume(\.claim)?)?$/,
  // For `EtcdHosts`: the hosts and their names. The other keys of a host may be Outputs.
  /^hosts(\[\d+\](\.name)?)?$/,
  /^certificates$/,
  /^tls$/,
  /^tls\.ca\b/,
  /^tls\.(secrets|certificates|rotate|pauseCAChange)$/,
  /^tls\.issuer(\.generation)?$/,
  /^tls\.clients(\[\d+\](\.(name|generation))?)?$/,
  /^tls\.certificates\[\d+\](\.(alias|sameAs|generation))?$/,
];

/** The same for the arguments of `EtcdIssuer`. */
export function isDecidingForIssuer(path: string): boolean {
  return /^(name|kind|generation)$/.test(path);
}

/** Whether the value at a path (`tls.certificates[0].alias`) must be plain. All other values may be Outputs. */
export function isDeciding(path: string): boolean {
  return DECIDING.some((pattern) => pattern.test(path));
}
