import { admittedNames, type EtcdSpec, keyName, type LeafAlias, qualifiedClientName } from "../../../config";
import { allowedNamesOf, finalStage, stageOf } from "../../../manifests";
import type { Planning } from "../../action";
import type { VisibleClient } from "../../applications";
import type { Observation } from "../../cluster";
import { isValidFor } from "../../x509";
import { type Cause, keepsOldFiles, lacksOurCertificate, usesPlaintext, usesTls } from "./cause";
import { certificatesOfPod, earlierEntries } from "./known-clients";

/* Lockouts from the schemes that members serve, and from what they require of a certificate. */

export function schemeCauses(planning: Planning, { pods }: Observation): Cause[] {
  const {
    previous,
    request: { spec },
  } = planning;
  const isRestarted = (alias: LeafAlias): boolean =>
    (previous?.tls?.applications ?? []).some((each) => each.alias === alias && each.restart?.length);
  const wanted = finalStage(spec).client;
  if (wanted === "bridge" || pods.every(({ annotations }) => (stageOf(annotations)?.client ?? wanted) === wanted))
    return [];
  if (wanted === "plain")
    return [
      {
        kind: "scheme",
        change: "members stop serving TLS",
        victims: "clients that use https:// or mount the certificates",
        fix: `keep ${keyName("tls")}, with \`${keyName("tls.client.alsoPlaintext")}: true\`, until they have moved to http:// and mount no certificate${spec.auth?.enabled ? ". They then need a password: see docs/tls.md#remove-tls" : ""}`,
        hits: usesTls,
        proves: async (client) => client.needsOurFiles || (await client.endpoints()).some((each) => each.usesTls),
        // Without `alsoPlaintext`, none can have moved. The pods show which workloads of `restart` are left.
        entries: previous?.tls?.client.alsoPlaintext
          ? []
          : earlierEntries(planning).filter((alias) => !isRestarted(alias)),
      },
    ];
  return [
    {
      kind: "scheme",
      change: "members stop serving plaintext",
      victims: "clients that use http://",
      fix: `set \`${keyName("tls.client.alsoPlaintext")}: true\` until they have moved to https://`,
      hits: usesPlaintext,
    },
  ];
}

export function authCauses({ liveTls, lastTls }: Observation, { tls }: EtcdSpec, cas: string): Cause[] {
  if (tls!.client.auth === "none" || ![liveTls, lastTls].some((each) => each?.client?.auth === "none")) return [];
  return [
    {
      kind: "auth",
      change: "members start requiring a client certificate",
      victims: "clients without a certificate",
      fix: `keep \`${keyName("tls.client.auth")}: none\` until they have one`,
      hits: lacksOurCertificate,
      proves: async (client) => (await certificatesOfPod(client, cas)).length === 0,
      isUncertain: true,
    },
  ];
}

/** `client.auth: verify` exists only on hosts. */
export function commonNameCauses({ liveTls, cluster }: Observation, { tls }: EtcdSpec): Cause[] {
  const [before, after] = [liveTls?.client?.auth, tls!.client.auth];
  if (!cluster.signsIn || [before, after].sort().join() !== "required,verify") return [];
  const [change, victims] =
    after === "required"
      ? ["members start using the common name as the user", "HTTP gateway clients that have a common name"]
      : ["members stop using the common name as the user", "clients without a password"];
  const fix = `keep \`${keyName("tls.client.auth")}: ${before}\``;
  return [{ kind: "auth", change, victims, fix, hits: lacksOurCertificate, isUncertain: true }];
}

export function nameCauses({ pods }: Observation, spec: EtcdSpec, cas: string): Cause[] {
  const { tls } = spec;
  const wanted = tls!.client.allowedNames;
  if (!wanted) return [];
  const lists = pods
    .filter(({ annotations }) => (stageOf(annotations)?.client ?? "plain") !== "plain")
    .map(({ annotations }) => allowedNamesOf(annotations));
  const isNew = lists.includes(undefined);
  const gone = [...new Set(lists.flatMap((names) => names ?? []))].filter((name) => !wanted.includes(name));
  if (!isNew && gone.length === 0) return [];
  // Only `tls.clients` certificates have an allowed name from the start. The others get one in this update.
  const lacksName = ({ leaves, keepsUp }: VisibleClient): boolean =>
    isNew &&
    !tls!.secrets &&
    !keepsUp &&
    leaves.some(({ alias }) => alias === "client" || alias === "metrics-exporter");
  const keepsOurName = (client: VisibleClient): boolean =>
    gone.includes(qualifiedClientName(spec)) && keepsOldFiles(client);
  const hasOtherNames = async (client: VisibleClient): Promise<boolean> => {
    const own = await certificatesOfPod(client, cas);
    return (
      own.length > 0 && !admittedNames(spec, wanted).some((name) => own.some(({ leaf }) => isValidFor(leaf, name)))
    );
  };
  const fix = `add the names of their certificates to \`${keyName("tls.client.allowedNames")}\``;
  return [
    {
      kind: "names",
      change: isNew ? "members start checking client names" : `members stop admitting ${gone.join(", ")}`,
      victims: "clients whose certificate has no allowed name",
      fix,
      fixFor: (pods) =>
        pods.some(({ leaves }) => leaves.length > 0)
          ? `first give them certificates of \`${keyName("tls.clients")}\``
          : undefined,
      hits: async (client) => (await lacksOurCertificate(client)) || lacksName(client) || keepsOurName(client),
      // Taking a name off the list removes that client.
      proves: async (client) => lacksName(client) || keepsOurName(client) || (isNew && (await hasOtherNames(client))),
      isUncertain: true,
    },
  ];
}

/** An entry has no common name so that it can use the HTTP gateway. */
export function gatewayCauses(planning: Planning, { pods }: Observation): Cause[] {
  const { tls } = planning.request.spec;
  if (!tls!.client.allowedNames || pods.every(({ annotations }) => allowedNamesOf(annotations))) return [];
  const earlier = earlierEntries(planning);
  const entries = (tls!.clients ?? []).flatMap(({ alias, commonName }) =>
    !commonName && earlier.includes(alias) ? alias : [],
  );
  return [
    {
      kind: "gateway",
      change: "a list of allowed names turns etcd's HTTP gateway off",
      victims: "HTTP gateway clients",
      fix: `keep \`${keyName("tls.client.allowedNames")}: any\` as long as they use the gateway`,
      hits: ({ leaves }) => leaves.some(({ alias }) => entries.includes(alias)),
      entries,
      isUncertain: true,
      isOnlyForPods: true,
    },
  ];
}
