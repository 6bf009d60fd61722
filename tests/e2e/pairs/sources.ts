import type { Value } from "../../../tools/pairs";
import { CLUSTER, type Scenario } from "../harness";
import { ownIssuerObjects } from "../harness/certificates/admission";
import { giveSecrets } from "../harness/certificates/given-secrets";
import { caOf, issuerSettings, makeIssuer } from "../harness/certificates/issuers";
import { BY_CERTIFICATE } from "../harness/operations/users";
import type { StepPattern } from "../harness/program/step-pattern";

/** A source of certificates, with its first or second CA. */
interface CertificateSource {
  use(scenario: Scenario, generation: number): Promise<void>;
  /** The CA's certificate, in PEM. */
  ca(scenario: Scenario, generation: number): Promise<string>;
  /** The steps for the trust bundle in the preview of the second CA. */
  plans: StepPattern[];
  /** Certificates and Secrets besides those of the three aliases. */
  objects(generation: number): string[];
  /** The Secret of the entry in `tls.clients`, if the source allows that key. */
  application?: string;
}

const ISSUED = `${CLUSTER}-client-${BY_CERTIFICATE}-cert`;
const OWN = `${CLUSTER}-client-${BY_CERTIFICATE}-own-cert`;

async function newIssuer({ kube, namespace }: Scenario, generation: number): Promise<string> {
  await makeIssuer(kube, namespace, `corp-${generation}`);
  return `corp-${generation}`;
}

const OF_COMPANY: Pick<CertificateSource, "ca" | "plans"> = {
  ca: ({ kube, namespace }, generation) => caOf(kube, `corp-${generation}`, namespace),
  plans: [
    { kind: "add-ca", subject: /^CN=\S+ corp-2/ },
    { kind: "drop-ca", subject: /^CN=\S+ corp-1/ },
  ],
};

export const SOURCES: Record<Value<"source">, CertificateSource> = {
  "tls.issuer": {
    use: ({ stack }, generation) => stack.set({ "etcd:tls.issuer.generation": String(generation) }),
    ca: ({ kube, namespace }, generation) => caOf(kube, `${CLUSTER}-issuer-ca-${generation}`, namespace),
    plans: [
      { kind: "add-ca", subject: /^CN=etcd-issuer CA 2/ },
      { kind: "drop-ca", subject: /^CN=etcd-issuer CA/ },
    ],
    objects: (generation) => ownIssuerObjects(generation, BY_CERTIFICATE),
    application: ISSUED,
  },
  "tls.issuerRef": {
    ...OF_COMPANY,
    use: async (each, generation) => each.stack.set(issuerSettings("Issuer", await newIssuer(each, generation))),
    objects: () => [`Certificate ${ISSUED}`, `Secret ${ISSUED}`],
    application: ISSUED,
  },
  "tls.ca": {
    use: (each, generation) => each.takeCertificatesFrom("ca", { "etcd:tls.ca.generation": String(generation) }),
    ca: async ({ stack }) => (await stack.outputs<{ caBundle: string }>()).caBundle,
    plans: [
      { kind: "add-ca", subject: /^CN=etcd CA 2/ },
      { kind: "drop-ca", subject: /^CN=etcd CA/ },
    ],
    objects: () => [`Secret ${OWN}`],
    application: OWN,
  },
  "tls.secrets": {
    ...OF_COMPANY,
    use: async (each, generation) =>
      each.takeCertificatesFrom("secrets", await giveSecrets(each, await newIssuer(each, generation))),
    objects: () => [],
  },
};
