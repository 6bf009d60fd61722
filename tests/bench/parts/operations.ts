import type { Lab } from "../lab";
import { withCommand, withProject, withPulumi } from "../operations/on-kubernetes";
import { timeLargeOperations, timeOperations } from "../operations/story";
import { WAYS } from "../report/operations";

export const OPERATION_PARTS = {
  operations: (lab: Lab) => timeOperations(WAYS.pulumi, withPulumi(lab), lab.settings.runs, lab.record),
  large: (lab: Lab) => timeLargeOperations(WAYS.pulumi, withPulumi(lab), lab.record),
  "operations-command": (lab: Lab) =>
    withProject((project) => timeOperations(WAYS.command, withCommand(lab, project), lab.settings.runs, lab.record)),
  "large-command": (lab: Lab) =>
    withProject((project) => timeLargeOperations(WAYS.command, withCommand(lab, project), lab.record)),
};
