import { describeRows } from "./rows";

describeRows("StatefulSet");
