import { request } from "node:https";
import { type Files, Installed, PASSWORD } from "./installed";
import type { Layout } from "./layouts";
import { Operator } from "./operator";

export const STORY_MS = 15 * 60_000;

export interface Story {
  cluster: Installed;
  operator: Operator;
}

/** A test on machines of its own, which run this layout. */
export function withLayout(layout: Layout, body: (story: Story) => Promise<void>): () => Promise<void> {
  return async () => {
    const cluster = new Installed(layout);
    const operator = new Operator(cluster);
    try {
      await Promise.all([cluster.start(), operator.init()]);
      if (layout.hasPasswords) await operator.setPassword(PASSWORD);
      await body({ cluster, operator });
    } finally {
      await cluster.remove();
      operator.remove();
    }
  };
}

/** Runs an update while clients with these files hold locks. A single member renews none while it restarts. */
export async function upWithLocks({ cluster, operator }: Story, files: Files, edits = ""): Promise<string> {
  const release = await cluster.holdLocks(files, cluster.machines.length === 1 ? 30 : 10);
  const output = await operator.up(edits);
  expect(await release()).toEqual([]);
  await cluster.expectServing(files);
  return output;
}

export const SIGN_WITH_CA = 'ca: readFileSync("ca.pem", "utf8"), caKey: readFileSync("ca-key.pem", "utf8"), tls: {},';

const CLIENTS = 'args.tls.clients = [{ name: "orders" }]';

export interface Plot {
  /** Whether the owner has the CA's key. */
  hasCaKey?: boolean;
  /** Runs between the first preview and the adoption. */
  before?: (story: Story) => Promise<void>;
  /** Later updates. Returns the files that clients need afterwards. */
  after?: (story: Story) => Promise<Files>;
}

/** Adopts the cluster with the block of the first preview. Returns the block. */
export async function adopt(story: Story, { hasCaKey, before, after }: Plot): Promise<string> {
  const { cluster, operator } = story;
  const { files, layout, machines } = cluster;
  const identity = await cluster.identity(files);
  const installation = () =>
    machines.map((machine, index) => {
      const paths = Object.keys(cluster.written[index]!).filter((path) => !path.startsWith("/etc/systemd/"));
      return machine.inside(
        `stat -c "%n %a %U %Y" ${paths.join(" ")} $(dirname ${paths.join(" ")} | grep etcd)  | sed 's/ [0-9]*$//'; cat ${paths.join(" ")}`,
      );
    });
  const installed = installation();
  if (hasCaKey) {
    cluster.lendCa(operator.folder);
    operator.lines.push(SIGN_WITH_CA);
  }
  const block = await operator.pasteBlock();
  const served = await servedCertificates(cluster);
  await before?.(story);
  const output = await upWithLocks(story, files, files && CLIENTS);
  if (files) {
    expect(output).toContain("nothing renews these files on the hosts");
    await cluster.expectRefused(undefined);
    await cluster.expectRefused({ ca: "ca" });
    if (!hasCaKey) expect(await servedCertificates(cluster)).toEqual(served);
  }
  if (layout.hasPasswords) expect(await signInAsPatroni(cluster)).toContain("token");
  const last = after ? await after(story) : files;
  expect(await cluster.identity(last)).toEqual(identity);
  expect(installation()).toEqual(installed);
  // Every preview warns of a paused CA rotation.
  if (files && !hasCaKey && !after) await operator.pulumi(["preview", "--expect-no-changes"]);
  else await operator.expectNoChanges();
  return block;
}

export async function rotateCa(story: Story, hasCaKey: boolean): Promise<Files> {
  const { cluster, operator } = story;
  if (hasCaKey) {
    await cluster.expectServing(await operator.clientFiles("issued"));
    const pause = "delete args.caKey; delete args.ca; Object.assign(args.tls, { ca: {}, pauseCAChange: true })";
    await upWithLocks(story, cluster.files, pause);
  }
  const moved = await operator.clientFiles("moved");
  const output = await upWithLocks(story, moved, "delete args.tls.pauseCAChange; delete args.adopt");
  expect(output).toContain("members stop accepting these files on the hosts");
  await cluster.expectRefused({ ...moved!, leaf: "app" });
  return moved;
}

export async function addTls(story: Story): Promise<Files> {
  const tls = `delete args.adopt; args.tls = { ca: {}, client: { alsoPlaintext: true } }; ${CLIENTS}`;
  await upWithLocks(story, undefined, tls);
  const files = await story.operator.clientFiles("orders");
  await upWithLocks(story, files, "delete args.tls.client");
  await story.cluster.expectRefused(undefined);
  return files;
}

function overHttps({ pki }: Installed, address: string, path: string, body: object) {
  const files = { ca: pki.read("ca"), cert: pki.read("app"), key: pki.read("app-key") };
  return new Promise<{ text: string; serial: string }>((resolve, reject) => {
    request(`https://${address}:2379${path}`, { ...files, method: "POST", agent: false }, async (answer) => {
      const serial = answer.socket.getPeerCertificate().serialNumber;
      resolve({ serial, text: (await answer.toArray()).join("") });
    })
      .on("error", reject)
      .end(JSON.stringify(body));
  });
}

function servedCertificates(cluster: Installed): Promise<string[]> {
  const machines = cluster.files ? cluster.machines : [];
  return Promise.all(machines.map(async ({ address }) => (await overHttps(cluster, address, "/version", {})).serial));
}

/** Patroni's first call: the HTTP gateway, with a password and a certificate that has a common name. */
export async function signInAsPatroni(cluster: Installed): Promise<string> {
  const user = { name: "root", password: PASSWORD };
  return (await overHttps(cluster, cluster.machines[0]!.address, "/v3/auth/authenticate", user)).text;
}
