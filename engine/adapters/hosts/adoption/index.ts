export { ForeignMember, findForeignMember } from "./foreign-member";
export { overwrittenPod } from "./overwritten";
export { previousCertificatesScript, readPreviousCertificates } from "./previous-certificates";
export { etcdServicesScript, otherProgram, readRunning, runningScript } from "./running";
