export { foreignContent } from "./content";
export { during, interrupt, PHASES, type Phase } from "./phases";
export { type Config, NO_REQUEST, Stack } from "./stack";
