export { ForeignMember, findForeignMember } from "./foreign-member";
export { formerCertificatesScript, readFormerCertificates } from "./former-certificates";
export { overwrittenPod } from "./overwritten";
export { otherProgram, readRunning, runningScript } from "./running";
export { type Found, takeoverOf } from "./takeover";
