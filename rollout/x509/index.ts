export { unadmitted } from "./admitted";
export { hasRootOf, MAX_CA_NAMES_BYTES, namesakesIn, orderedFor, oversizedCaNames } from "./anchors";
export { certificatesBeyond, inOneLine, subjectsBeyond, union, unionOfKnown, withoutExpired } from "./cas";
export { anchorsOf, certificatesOf, chainsTo, matchesKey, subjectAltNames } from "./certificate";
export { type ChainTerms, chainFault, isAccepted, type Purpose, purposesOf } from "./chain";
export { exchangedFrom, refusedCas, withTrusted } from "./same-key";
export { unservableKey } from "./served-key";
export { TemporaryCa } from "./temporary-ca";
export { beyond, mergeTrust, revisionOf, subjectsIn, type Trust } from "./trust";
