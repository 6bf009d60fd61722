export { containsCertificate, containsPrivateKey, readCas } from "./cas";
export { isVersion1 } from "./der";
export { orFault, PemError } from "./faults";
export { unusableKey } from "./go-keys";
export { type LeafFiles, type PemLeaf, readLeaf } from "./leaf";
export { remembered } from "./remembered";
export { isBlank, type SavedFile, samePem } from "./text";
