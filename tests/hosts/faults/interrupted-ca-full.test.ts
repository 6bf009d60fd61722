import { describeInterruptions } from "./harness/interrupted";

describeInterruptions({ during: "changing the CA", from: { ca: "first" }, to: { ca: "second" } });
