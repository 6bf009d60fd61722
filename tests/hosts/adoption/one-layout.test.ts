import { describeLayouts, IN_CI } from "./table";

describeLayouts((name) => name === IN_CI);
