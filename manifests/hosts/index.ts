export { cloudInit, smallCloudInit } from "./cloud-init";
export { foundingService } from "./founding";
export { type HostSet, renderHostSet } from "./host-set";
export { filesOf, type HostMaterial, installScript, renderInstalled } from "./install";
export * from "./layout";
export { makeFolder, makeUser, PUT, putFile, quote, shellScript } from "./script";
export { annotationsIn, environmentOf, hostFlags, OPEN_FILES } from "./unit";
export { placeIn, type UnitPlace } from "./unit-place";
