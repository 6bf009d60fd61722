/** What a case is written with. README.md explains how. */
export { describeChange, describeCreation } from "./cases/change";
export { describeFault } from "./cases/fault";
export { onScenario } from "./cases/on-scenario";
export { describeOnCluster, isRelease, type Step, steps } from "./cases/suite";
export { setDnsCache } from "./cluster/dns-cache";
export { eventually } from "./eventually";
export { type Change, OVER_TLS } from "./operations/change";
export { type Fault, type FaultRun, killed } from "./operations/fault";
export { CLUSTER, Scenario } from "./scenario";
