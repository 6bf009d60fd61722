export { argumentsBlock, Code } from "./arguments-block";
export { type Adoption, compare } from "./compare";
export { withConfigFile } from "./config-file";
export { adoptionNotes } from "./notes";
export { flagsOfProcess } from "./process-flags";
export { caFiles, clientAuthOf, type LeafPaths, leafOfRunning, stageOfRunning, tlsOfRunning } from "./running-tls";
export { serviceProblems } from "./services";
export { adoptedDropIn } from "./unit-settings";
export { clientPlace, httpPlace, peerPlace } from "./urls";
