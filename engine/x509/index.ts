export { unadmitted } from "./admitted";
export { hasRootOf, MAX_CA_NAMES_BYTES, orderedFor, oversizedCaNames, sameSubjectCas } from "./anchors";
export { certificatesBeyond, inOneLine, subjectsBeyond, union, unionOfKnown, withoutExpired } from "./cas";
export {
  anchorsOf,
  certificatesOf,
  chainsTo,
  commonNameOf,
  issued,
  matchesKey,
  readProfile,
  subjectAltNames,
} from "./certificate";
export { type ChainTerms, chainFault, isAccepted, lackingPurposes, type Purpose, purposesOf } from "./chain";
export { refusedName } from "./name-constraints";
export { coversName, isValidFor, type NamesAndKey, namesAndKeyOf, requestedNamesAndKey } from "./names-and-key";
export { oldCaWarnings } from "./old-ca";
export { endOf, firstEnding, firstEndingCa, haveSameSigner, isAmong } from "./path";
export { certificateWithSerial, keyIdOf, revocationList, serialOf } from "./revocation";
export { exchangedFrom, refusedCas, withTrusted } from "./same-key";
export { unservableKey } from "./served-key";
export { TemporaryCa } from "./temporary-ca";
export { casNotIn, describeOldCas, mergeTrust, revisionOf, subjectsIn, type Trust } from "./trust";
