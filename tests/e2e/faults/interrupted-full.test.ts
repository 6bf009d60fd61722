import { describeInterruptions } from "../harness/cases/interrupted";

// The simulation kills every operation at every step. This shows what the real Pulumi makes of it.
describeInterruptions("issuer", "provider");
