export { adoptionOf, type Found } from "./adoption";
export { ForeignMember, findForeignMember } from "./foreign-member";
export { overwrittenPod } from "./overwritten";
export { previousCertificatesScript, readPreviousCertificates } from "./previous-certificates";
export { otherProgram, readRunning, runningScript } from "./running";
