import { describeInterruptions } from "../harness/cases/interrupted";

// The simulation kills every operation at every step. These show what the real Pulumi makes of it.
describeInterruptions("issuer", "provider");
describeInterruptions("remove", "cli");
