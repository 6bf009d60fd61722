import { CERTIFICATES } from "./certificates";
import { DATA } from "./data";
import { HEALTH } from "./health";
import { ALERTS, KUBERNETES } from "./kubernetes";
import type { Stories } from "./operator";
import { RESTORES } from "./restores";

export const STORIES: Stories = { ...HEALTH, ...DATA, ...RESTORES, ...CERTIFICATES, ...KUBERNETES, ...ALERTS };
