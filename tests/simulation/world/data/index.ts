export { foreignContent } from "./content";
export { beforeStop, during, interrupt, PHASES, type Phase } from "./phases";
export { type Config, NO_REQUEST, Stack } from "./stack";
