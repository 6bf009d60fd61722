import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { LiveObject, ObjectSpec } from "../cluster/kube";
import { eventually } from "../eventually";
import type { Scenario } from "../scenario";
import { ANY_NAME, condition } from "./issuers";
import { openssl } from "./openssl";

const API = "cert-manager.io/v1";
/** cert-manager leaves requests for an unknown API group to external signers. */
const GROUP = "signer.example.org";
const KIND = "StrictIssuer";
const NAME = "strict";

/** cert-manager's webhook lets nobody approve a request to an issuer of an unknown kind. */
const DEFINITION: ObjectSpec = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: `strictissuers.${GROUP}` },
  spec: {
    group: GROUP,
    scope: "Namespaced",
    names: { kind: KIND, plural: "strictissuers" },
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
  },
};

/**
 * An external issuer for cert-manager, which signs the CertificateRequests that name it. Its CA is visible only in the
 * certificates that it has signed, and every certificate is valid for `days`, whatever the request says.
 */
export class ExternalIssuer {
  readonly #folder: string;
  #generation = 0;
  #stopped = false;
  #failure: Error | undefined;
  readonly #loop: Promise<void>;

  private constructor(
    private readonly scenario: Scenario,
    private readonly days: number,
  ) {
    this.#folder = join(scenario.folder, "external-issuer");
    mkdirSync(this.#folder, { recursive: true });
    this.renewCa();
    this.#loop = this.#work();
  }

  static async start(scenario: Scenario, days: number): Promise<ExternalIssuer> {
    const { kube, namespace } = scenario;
    await kube.apply(DEFINITION);
    const issuer = { apiVersion: `${GROUP}/v1`, kind: KIND, metadata: { name: NAME, namespace } };
    await eventually(`${KIND} to be served`, 60_000, () => kube.apply(issuer));
    return new ExternalIssuer(scenario, days);
  }

  /** Stack config that selects this issuer for all certificates. */
  get settings(): Record<string, string> {
    return {
      "etcd:tls.issuerRef.apiGroup": GROUP,
      "etcd:tls.issuerRef.kind": KIND,
      "etcd:tls.issuerRef.name": NAME,
      ...ANY_NAME,
    };
  }

  /** Replaces the CA by one with another key. */
  renewCa(): void {
    this.#generation++;
    const subject = `/CN=external ${this.#generation}`;
    const curve = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"];
    const uses = ["-addext", "basicConstraints=critical,CA:TRUE", "-addext", "keyUsage=critical,keyCertSign"];
    const out = ["-keyout", this.#file("ca.key"), "-out", this.#file("ca.crt")];
    openssl("req", "-x509", ...curve, "-subj", subject, "-days", "30", ...uses, ...out);
  }

  /** Throws the last error that kept the issuer from signing. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#loop;
    await this.scenario.kube.delete(DEFINITION.apiVersion, DEFINITION.kind, DEFINITION.metadata.name);
    if (this.#failure) throw this.#failure;
  }

  async #work(): Promise<void> {
    while (!this.#stopped) {
      await this.#signAll().catch((error: Error) => {
        // cert-manager has approved the request since it was read: the next round signs it.
        if (!error.message.includes("'Approved' condition may not be modified")) this.#failure = error;
      });
      await sleep(500);
    }
  }

  async #signAll(): Promise<void> {
    const { kube, namespace } = this.scenario;
    const requests = await kube.list(API, "CertificateRequest", namespace);
    for (const request of requests) {
      const { issuerRef } = request.spec as { issuerRef: { group?: string } };
      if (issuerRef.group === GROUP && condition(request, "Ready")?.status !== "True") await this.#sign(request);
    }
  }

  /** Approves the request as well, unless cert-manager has: its webhook allows no change of an approval. */
  async #sign(live: LiveObject): Promise<void> {
    const { metadata, spec } = live;
    const { request } = spec as { request: string };
    const now = new Date().toISOString().replace(/\.\d+Z$/, "Z");
    const conditions = ["Approved", "Ready"].map((type) => ({
      type,
      status: "True",
      reason: type === "Ready" ? "Issued" : "Approved",
      message: "signed",
      lastTransitionTime: now,
      ...(type === "Approved" && condition(live, type)),
    }));
    const [certificate, ca] = [this.#leaf(metadata.name, request), read(this.#file("ca.crt"))].map(base64);
    await this.scenario.kube.apply(
      {
        apiVersion: API,
        kind: "CertificateRequest",
        metadata: { name: metadata.name, namespace: this.scenario.namespace },
        status: { conditions, certificate, ca },
      },
      { status: true },
    );
  }

  #leaf(name: string, request: string): string {
    const [asked, signed] = [this.#file(`${name}.csr`), this.#file(`${name}.crt`)];
    writeFileSync(asked, Buffer.from(request, "base64"));
    const ca = ["-CA", this.#file("ca.crt"), "-CAkey", this.#file("ca.key")];
    openssl(
      "x509",
      "-req",
      "-in",
      asked,
      ...ca,
      "-days",
      String(this.days),
      "-copy_extensions",
      "copyall",
      "-out",
      signed,
    );
    return read(signed);
  }

  #file(name: string): string {
    return join(this.#folder, name);
  }
}

function read(file: string): string {
  return readFileSync(file, "utf8");
}

function base64(text: string): string {
  return Buffer.from(text).toString("base64");
}
