export { backupFiles, backupUnits, databaseSnapshotLines, SNAPSHOT_SECONDS, snapshotScript } from "./backup";
export { cloudInit, cloudInitsIn, smallCloudInit } from "./cloud-init";
export { DEFINES_PROCESS, dropInOf, filesOfUnit, logFileOf, ownDropIns } from "./drop-ins";
export { foundingService } from "./founding";
export { type HostSet, renderHostSet } from "./host-set";
export {
  filesOf,
  firstBootScript,
  type HostMaterial,
  installScript,
  installScriptsIn,
  renderInstalled,
} from "./install";
export * from "./layout";
export { removalCommand } from "./removal";
export { makeFolder, makeUser, PUT, putFile, quote, shellScript } from "./script";
export { readerUnit, TRIAL_PORT_OFFSET, trialFiles, trialPlace, trialService } from "./trial";
export { annotationsIn, environmentOf, flagsIn, hostFlags, isSameUnit, OPEN_FILES } from "./unit";
export { listenersIn, placeIn, type UnitPlace } from "./unit-place";
