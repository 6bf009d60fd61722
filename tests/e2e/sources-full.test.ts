import { describeChange, describeCreation, describeOnCluster, OVER_TLS, onScenario, type Scenario } from "./harness";
import type { Source } from "./harness/certificates/certificates";
import { giveSecrets } from "./harness/certificates/given-secrets";
import { makeIssuer } from "./harness/certificates/issuers";

const WORDS: Record<Source, string> = { issuer: "an issuer", ca: "tls.ca", secrets: "tls.secrets" };

/** From and to each source. The simulation has all pairs. */
const MOVES: [from: Source, to: Source][] = [
  ["issuer", "ca"],
  ["ca", "secrets"],
  ["secrets", "issuer"],
];

describeOnCluster("certificates from another source", () => {
  const { step, current } = onScenario({ name: "sources", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    await makeIssuer(scenario.kube, scenario.namespace, "corp-a");
    await scenario.addTls();
  });

  describeCreation("created with an issuer", step, current, "https");

  async function move(each: Scenario, to: Source): Promise<void> {
    if (to === "issuer") return each.addTls();
    if (to === "ca") return each.takeCertificatesFrom("ca", { "etcd:tls.ca.generation": "1" });
    return each.takeCertificatesFrom("secrets", await giveSecrets(each, "corp-a"));
  }

  for (const [from, to] of MOVES) {
    describeChange(`from ${WORDS[from]} to ${WORDS[to]}`, step, current, {
      ...OVER_TLS,
      name: `from ${WORDS[from]} to ${WORDS[to]}`,
      edit: (each) => move(each, to),
      passes: 2,
      renewed: ["server", "peer", "client"],
      says: [
        /trust bundle: add /,
        /Rolling restart 1 of \d: members trust both/,
        /trust bundle: drop /,
        /Rolling restart \d of \d: members stop trusting/,
      ],
    });
  }
});
