import { admittedNames, type CertificateSpec, type EtcdSpec, keyName, type RuleAndFix } from "../../config";
import { certificatesOf } from "./certificate";
import { isValidFor } from "./names-and-key";

/** Why members would reject an externally issued client certificate because of its names. Undefined if they accept it. */
export function unadmitted(
  spec: EtcdSpec,
  { secretName }: Pick<CertificateSpec, "secretName">,
  pem: string,
): RuleAndFix | undefined {
  const listed = spec.tls?.client.allowedNames;
  const shownBy = (spec.tls?.certificates ?? []).filter((each) => each.secretName === secretName);
  const [leaf] = certificatesOf(pem);
  if (!listed || !leaf || shownBy.every(({ alias }) => alias === "server" || alias === "peer")) return undefined;
  if (admittedNames(spec, listed).some((name) => isValidFor(leaf, name))) return undefined;
  return {
    rule: `has none of the names in ${keyName("tls.client.allowedNames")}, so members would refuse it`,
    fix: "Add one of its DNS names or IP addresses to that list, or issue it with one from the list",
  };
}
