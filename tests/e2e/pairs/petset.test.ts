import { describeRows } from "./rows";

describeRows("PetSet");
