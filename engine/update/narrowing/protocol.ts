import { CIPHER_SUITES, type EtcdSpec, type KeySpec, keyName } from "../../../config";
import type { MemberTls } from "../../../manifests";
import type { Observation } from "../../cluster";
import { coversName, namesAndKeyOf, requestedNamesAndKey } from "../../x509";
import { type Cause, cannotTell, usesTls } from "./cause";
import { certificatesOfPod } from "./known-clients";

/** Checks `lastTls` too: after an interrupted update, members may not yet have the settings that the workload records. */
export function protocolCauses({ liveTls, lastTls }: Observation, spec: EtcdSpec, key: KeySpec | undefined): Cause[] {
  const { minVersion, cipherSuites } = spec.tls!;
  const withOlder = [liveTls, lastTls].filter(
    (tls): tls is MemberTls => tls !== undefined && tls.minVersion !== "TLS1.3",
  );
  if (withOlder.length === 0) return [];
  const common = { kind: "protocol", hits: cannotTell, isUncertain: true } as const;
  if (minVersion === "TLS1.3")
    return [
      {
        ...common,
        change: "members stop accepting TLS 1.2",
        victims: "clients without TLS 1.3",
        fix: `leave \`${keyName("tls.minVersion")}\` at TLS1.2 until they have it`,
      },
    ];
  const offered = new Set(withOlder.flatMap((tls) => suitesOf(tls.cipherSuites)));
  const lost = [...offered].filter((suite) => fits(suite, key) && !suitesOf(cipherSuites).includes(suite));
  if (lost.length === 0) return [];
  return [
    {
      ...common,
      change: `members stop offering ${lost.join(", ")}`,
      victims: "TLS 1.2 clients that have none of the remaining cipher suites",
      fix: `list these suites in \`${keyName("tls.cipherSuites")}\` until they have another`,
    },
  ];
}

function suitesOf(listed: string[] = []): readonly string[] {
  return listed.length > 0 ? listed : CIPHER_SUITES;
}

/** A cipher suite for a different key type cannot have been in use. */
function fits(suite: string, key: KeySpec | undefined): boolean {
  return !key || suite.includes("_RSA_") === (key.algorithm === "RSA");
}

type Flags = EtcdSpec["extraArgs"];

/** Lockouts caused by flags in `extraArgs`. `hasTls` says whether members serve TLS both before and after the update. */
export function flagCauses(before: Flags, after: Flags, hasTls: boolean): Cause[] {
  const isSet = (flag: string, value: string): boolean => after[flag] === value && before[flag] !== value;
  const cause = (flag: string, victims: string, hits: Cause["hits"] = cannotTell): Cause => ({
    kind: `flag/${flag}`,
    change: `\`${keyName("extraArgs")}.${flag}\` becomes ${after[flag]}`,
    victims,
    fix: `${flag in before ? `keep it at ${before[flag]}` : "leave it out"} as long as they need access`,
    hits,
    isUncertain: true,
  });
  const hasOtherNames: Cause["hits"] = async (client) => {
    const own = (await certificatesOfPod(client)).map(({ leaf }) => namesAndKeyOf(leaf).names);
    const known = [...own, ...client.leaves.map((leaf) => requestedNamesAndKey(leaf).names)];
    return known.length > 0 && !allowed!.some((name) => known.some((each) => coversName(each, name)));
  };
  const [names, revoked] = ["client-cert-allowed-hostname", "client-crl-file"];
  const allowed = after[names]?.split(",");
  const admitsFewer = allowed && !before[names]?.split(",").every((name) => allowed.includes(name));
  const ofTls = [
    ...(isSet("tls-max-version", "TLS1.2") ? [cause("tls-max-version", "clients that require TLS 1.3")] : []),
    ...(admitsFewer
      ? [
          {
            ...cause(names, "clients whose certificate has no allowed name", hasOtherCertificate),
            proves: hasOtherNames,
          },
        ]
      : []),
    ...(after[revoked] && after[revoked] !== before[revoked]
      ? [cause(revoked, "clients with a revoked certificate")]
      : []),
  ];
  const gateway = "enable-grpc-gateway";
  return [...(hasTls ? ofTls : []), ...(isSet(gateway, "false") ? [cause(gateway, "HTTP gateway clients")] : [])];
}

/** Config validation already checks the cluster's own client certificate. */
const hasOtherCertificate: Cause["hits"] = async (client) =>
  !client.leaves.some(({ alias }) => alias === "client") && (await usesTls(client));
