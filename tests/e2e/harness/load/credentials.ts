import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { LiveObject } from "../cluster/kube";

import { CLUSTER, type Scenario } from "../scenario";

/** Files of a client: the CAs that it trusts, its certificate and its key. */
export interface CredentialFiles {
  ca: string;
  certificate: string;
  key: string;
}

/** What leads to a client's files: a scenario, or a cluster of another program. */
export type ClientPlace = Pick<Scenario, "kube" | "namespace" | "clientSecrets"> &
  Partial<Pick<Scenario, "previousClient">>;

/**
 * Copies the client's certificate and the trust bundle from the cluster to files, as soon as both exist. Keeps the last
 * copy.
 */
export class CredentialMirror {
  readonly files: CredentialFiles;
  #stopped = false;
  #loop: Promise<void> | undefined;
  #written = "";

  constructor(
    private readonly scenario: ClientPlace,
    folder: string,
  ) {
    mkdirSync(folder, { recursive: true });
    this.files = {
      ca: join(folder, "ca.crt"),
      certificate: join(folder, "client.crt"),
      key: join(folder, "client.key"),
    };
  }

  /** Copies once, and then on every change until `stop`. */
  async start(): Promise<void> {
    await this.#copy();
    this.#loop = this.#repeat();
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#loop;
  }

  async #repeat(): Promise<void> {
    while (!this.#stopped) {
      await sleep(300);
      // The API server may be busy: the next copy follows soon.
      await this.#copy().catch(() => undefined);
    }
  }

  /** While the source of certificates changes there may be two Secrets: the new one counts. */
  async #secret(): Promise<LiveObject | undefined> {
    const { kube, namespace, clientSecrets } = this.scenario;
    for (const name of clientSecrets) {
      const secret = await kube.get("v1", "Secret", name, namespace);
      if (secret) return secret;
    }
    return undefined;
  }

  async #copy(): Promise<void> {
    const secret = await this.#secret();
    const bundle = await this.scenario.kube.get("v1", "ConfigMap", `${CLUSTER}-trust-bundle`, this.scenario.namespace);
    const leaf = (secret?.data ?? {}) as Record<string, string>;
    const trusted = (bundle?.data as Record<string, string> | undefined)?.["ca.crt"];
    // Clients from before the cluster trust the CA of their own certificate until there is a trust bundle.
    const isPrevious = secret?.metadata.name === this.scenario.previousClient;
    const ca = trusted ?? (isPrevious && leaf["ca.crt"] && Buffer.from(leaf["ca.crt"], "base64").toString());
    const [certificate, key] = [leaf["tls.crt"], leaf["tls.key"]];
    if (!ca || !certificate || !key) return;
    const state = [ca, certificate, key].join();
    if (state === this.#written) return;
    replace(this.files.certificate, Buffer.from(certificate, "base64"));
    replace(this.files.key, Buffer.from(key, "base64"));
    // Written last: clients start as soon as this file exists.
    replace(this.files.ca, Buffer.from(ca));
    this.#written = state;
  }
}

/** Copies the client's files once. */
export async function fetchCredentials(scenario: ClientPlace, folder: string): Promise<CredentialFiles> {
  const mirror = new CredentialMirror(scenario, folder);
  await mirror.start();
  await mirror.stop();
  return mirror.files;
}

/** Atomic: readers see either the old content or the new one. */
export function replace(path: string, content: Buffer): void {
  writeFileSync(`${path}.part`, content, { mode: 0o600 });
  renameSync(`${path}.part`, path);
}
