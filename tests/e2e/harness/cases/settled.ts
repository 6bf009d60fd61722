import type { Scheme } from "../../writer/config";
import { ALIASES, type Alias, leafSecret, type Source } from "../certificates/certificates";
import type { Aftermath } from "../evidence/aftermath";
import type { Known } from "../known-options";
import type { Inspection } from "../load/etcd-writer";
import { CHANGE_OPTIONS, type Change } from "../operations/change";
import { CLUSTER, type Scenario } from "../scenario";

/** The state that an update must reach. */
export type Goal = Pick<Change, "to" | "admits" | "secretNames" | "furtherObjects">;

export const GOAL_OPTIONS: Known<Goal> = {
  to: true,
  admits: CHANGE_OPTIONS.admits,
  secretNames: CHANGE_OPTIONS.secretNames,
  furtherObjects: true,
};

/** Tests what must hold after every update. */
export function expectSettled(
  scenario: () => Scenario,
  goal: Goal,
  seen: () => { aftermath: Aftermath; inspection: Inspection },
): void {
  const aftermath = () => seen().aftermath;
  const inspection = () => seen().inspection;

  test("leaves nothing to do", () => {
    expect(aftermath().previewTrouble).toBeUndefined();
    expect(aftermath().updateTrouble).toBeUndefined();
    expect(aftermath().uids.after).toEqual(aftermath().uids.before);
    // The members of another StatefulSet may still be there.
    const own = scenario().members.filter(({ name }) => name.startsWith(`${CLUSTER}-`));
    expect(aftermath().uids.before).toHaveLength(own.length);
  });

  test("has all members on one revision, registered with the expected URLs", () => {
    const { revisions, updateRevision } = aftermath();
    expect(new Set(revisions)).toEqual(new Set([updateRevision]));
    const members = [...inspection().members].sort((a, b) => (a.name < b.name ? -1 : 1));
    const registered = members.map(({ name, peerUrls, clientUrls }) => ({
      name,
      peerUrls,
      clientUrls: [...clientUrls].sort(),
    }));
    expect(registered).toEqual(
      scenario().members.map((member) => ({
        name: member.name,
        peerUrls: scenario()
          .peerHosts(member)
          .map((host) => `${goal.to}://${host}:2380`),
        clientUrls: clientSchemes(goal).map((scheme) => `${scheme}://${member.address}`),
      })),
    );
  });

  test("accepts the right clients, and refuses all others", () => {
    const { plaintext, anonymousTls, tls } = { ...byScheme(goal.to), ...goal.admits };
    const outcome = (admitted: boolean) => (admitted ? "accepted" : expect.stringMatching(/^refused: /));
    expect(inspection().admission).toEqual(
      scenario().members.map(({ name }) => ({
        member: name,
        plaintext: outcome(plaintext),
        anonymousTls: outcome(anonymousTls),
        tls: outcome(tls),
      })),
    );
  });

  test("keeps keys, tokens and the kubeconfig out of the state and of everything printed", () => {
    const { findings, sought } = aftermath();
    expect(findings).toEqual([]);
    // An empty list of secrets would find nothing, too.
    if (/^\s*"?(client-key-data|token)"?:/m.test(scenario().kube.kubeconfigText())) {
      expect(sought).toContainEqual(expect.stringMatching(/^kubeconfig (client-key-data|token)$/));
    }
    if (goal.to === "https") {
      // A copied key is sought once, under the name of the copy or of the original.
      const name = secretName(goal, aftermath(), "server");
      expect(sought).toContainEqual(expect.stringMatching(new RegExp(`/(${name}|given-server) tls\\.key$`)));
    }
  });

  test(goal.to === "https" ? "has its certificates" : "has neither certificates nor their Secrets", () => {
    const certificates = ALIASES.flatMap((alias) => [
      ...(aftermath().source === "issuer" ? [`Certificate etcd-${alias}-cert`] : []),
      `Secret ${secretName(goal, aftermath(), alias)}`,
    ]);
    // Server and client may share one certificate.
    const bundles = ["ConfigMap etcd-bundle-copy", "ConfigMap etcd-trust-bundle"];
    const expected = goal.to === "https" ? [...new Set(certificates), ...bundles, ...(goal.furtherObjects ?? [])] : [];
    expect([...aftermath().tlsObjects].sort()).toEqual(expected.sort());
  });
}

function secretName({ secretNames }: Goal, { source }: { source: Source }, alias: Alias): string {
  return secretNames?.[alias] ?? leafSecret(alias, source);
}

function byScheme(scheme: Scheme) {
  return { plaintext: scheme === "http", anonymousTls: false, tls: scheme === "https" };
}

/** Members that serve plaintext next to TLS advertise both client URLs. */
function clientSchemes({ to, admits }: Goal): Scheme[] {
  return to === "https" && admits?.plaintext ? ["http", "https"] : [to];
}
