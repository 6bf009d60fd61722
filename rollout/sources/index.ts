export { settledBundle, subjectOf } from "./cas";
export { OBJECT, ownIssuerRights } from "./cert-manager-rights";
export { copyGiven, demandGivenSecrets, wantedCopy } from "./given-secrets";
export { caSecretOf, deleteProbes, hasProbes, learnCa, peekCa } from "./issuer-ca";
export { noCertManager } from "./issuer-problems";
export { issuersOf } from "./issuers";
export type { LeafRequest } from "./source";
export { sourceOf } from "./sources";
export { reissueSteps } from "./sync";
