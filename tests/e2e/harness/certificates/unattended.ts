import { eventually } from "../eventually";
import type { Scenario } from "../scenario";
import { ALIASES } from "./certificates";
import { caOf, rekey, renew } from "./issuers";
import { shakeHands } from "./tls-probe";

/**
 * Has cert-manager renew the issuer's CA with another key, and then every leaf, without an update in between. Returns
 * when the kubelet has copied the new leaves into the pods, so that members refuse everybody.
 */
export async function renewUnattended(scenario: Scenario): Promise<void> {
  const { kube, namespace, issuerName } = scenario;
  const before = await caOf(kube, issuerName, namespace);
  await rekey(kube, namespace, issuerName);
  await eventually("a new CA of the issuer", 60_000, async () => (await caOf(kube, issuerName, namespace)) !== before);
  for (const alias of ALIASES) await renew(kube, namespace, `etcd-${alias}-cert`);
  for (const { name } of await scenario.pods()) {
    // A changed annotation makes the kubelet sync the pod's Secrets immediately.
    const annotations = { "example.org/look": new Date().toISOString() };
    await kube.edit("v1", "Pod", name, namespace, { metadata: { annotations } });
  }
  await eventually("the members to refuse everybody", 180_000, async () => {
    const handshakes = await shakeHands(scenario, "TLSv1.2");
    return handshakes.every(({ error }) => error !== undefined);
  });
}
