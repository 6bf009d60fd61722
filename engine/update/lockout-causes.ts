import { classify, type EtcdSpec } from "../../config";
import { stageOf } from "../../manifests";
import type { Planning } from "../action";
import { isOnKubernetes } from "../cluster";
import { keepsOldServerCert, replacesServerCa, servesOldServerCert } from "../tls";
import type { Trust } from "../x509";
import { authCauses, commonNameCauses, gatewayCauses, nameCauses, schemeCauses } from "./narrowing/admission";
import { caCauses } from "./narrowing/cas";
import type { Cause } from "./narrowing/cause";
import { givenUserCauses, type Handed, readServerChange, serverCauses } from "./narrowing/certificates";
import { networkCauses } from "./narrowing/network";
import { flagCauses, protocolCauses } from "./narrowing/protocol";
import { revocationCauses } from "./narrowing/revocations";
import { secretCauses } from "./narrowing/secrets";
import { userCauses } from "./narrowing/users";

/** The final trust bundle; undefined if a preview cannot know it. */
export type ComingTrust = Trust | undefined;

interface Found {
  causes: Cause[];
  /** The names in the current server certificate. */
  servedNames?: string[] | undefined;
}

/** Finds the changes that may lock clients out. Compares with the running members, so a resumed update finds them again. */
export async function findCauses(planning: Planning, trust: ComingTrust, handed: Handed): Promise<Found> {
  const {
    previous,
    request: { spec },
  } = planning;
  const [{ observation, bundle }, pauses] = await Promise.all([planning.live(), willPause(planning, trust)]);
  if (!observation.workload || planning.review.ends) return { causes: [] };
  const scheme = schemeCauses(planning, observation);
  const servesTls = observation.pods.some(({ annotations }) => (stageOf(annotations)?.client ?? "plain") !== "plain");
  const others = previous
    ? [
        ...userCauses(previous, spec),
        ...flagCauses(previous.extraArgs, spec.extraArgs, servesTls && spec.tls !== undefined),
        ...networkCauses(previous, spec),
      ]
    : [];
  if (!spec.tls || !observation.liveTls) return { causes: [...scheme, ...others] };
  const old = previousSpec(planning);
  const changesCa = trust ? await replacesServerCa(planning, trust) : classify(previous, spec).issuerChanged;
  const [ca, server, user, secrets] = await Promise.all([
    pauses ? [] : caCauses(planning, trust),
    servesTls ? readServerChange(observation, old, spec, handed) : undefined,
    givenUserCauses(observation, spec, handed),
    secretCauses(planning, earlierSpecs(planning), { pauses, changesCa, trust }),
  ]);
  const cas = `${bundle?.pem ?? ""}\n${trust?.pem ?? ""}`;
  const causes = [
    ...scheme,
    ...ca,
    ...authCauses(observation, spec, cas),
    ...commonNameCauses(observation, spec),
    ...nameCauses(observation, spec, cas),
    ...gatewayCauses(planning, observation),
    ...(server && !(await keepsServer(planning, trust)) ? serverCauses(server, old, spec) : []),
    ...(servesTls ? protocolCauses(observation, spec, server?.served.key) : []),
    ...user,
    ...secrets,
    ...(await revocationCauses(planning)),
    ...others,
  ];
  return { causes, servedNames: server?.served.names };
}

/** Whether the update really pauses. On Kubernetes, the plan of the first half shows that, unless the CA is unknown. */
async function willPause(planning: Planning, trust: ComingTrust): Promise<boolean> {
  if (!planning.request.spec.tls?.pauseCAChange) return false;
  return !trust || !isOnKubernetes(planning.cluster) || keepsOldServerCert(planning);
}

/** A paused CA rotation keeps the old server certificate. The update that ends the pause compares old and new. */
async function keepsServer(planning: Planning, trust: ComingTrust): Promise<boolean> {
  if (!planning.request.spec.tls?.pauseCAChange) return false;
  return (
    servesOldServerCert((await planning.live()).observation) ||
    (trust !== undefined && replacesServerCa(planning, trust))
  );
}

/** The spec that clients may still follow. During a paused CA rotation, that is the one from before the pause. */
function previousSpec({ previous, request: { spec, formerTls } }: Planning): EtcdSpec | undefined {
  return previous && formerTls && !spec.tls?.pauseCAChange ? { ...previous, tls: formerTls } : previous;
}

/** The specs whose Secrets pods may use. At the end of a pause, some pods have moved and some have not. */
export function earlierSpecs(planning: Planning): EtcdSpec[] {
  return [...new Set([previousSpec(planning), planning.previous])].filter((each) => each !== undefined);
}
