import * as pulumi from "@pulumi/pulumi";
import { isDecidingForIssuer, issuerRefOf, type ParsedIssuer, parseIssuer, secretValueRule } from "../../config";
import { isDeferred, mapInput } from "../arguments/inputs";
import type { EtcdIssuerArgs } from "../arguments/issuer-args";
import { warningText } from "../arguments/key-prefix";
import { assertShape } from "../arguments/limits";
import { takeArguments } from "../arguments/origins";
import { type Args, type Reader, readArgs } from "../arguments/read-args";
import { componentOptions } from "../options/component-options";
import { unprovenNamespaces } from "../options/namespace-deletion";
import { hasProtectOption } from "../options/protect-option";
import { declareProtection } from "../options/protection";
import { withChildAliases } from "../resources/child-aliases";
import { connectionOf, providerRef } from "../resources/connection";
import { dependingOn } from "../resources/depending-on";
import { replacesNamespace } from "../resources/namespace-origin";
import { ObjectParent } from "../resources/object-parent";
import { stackName } from "../resources/stack-name";
import { ISSUER_LOSS } from "../state/deletable-namespace";
import type { IssuerReference } from "../state/outputs";
import { keepProtectedGenerations, settledMark } from "../upgrade/protect";
import { declareIssuer, previousGenerationKeeper } from "./issuer";
import { namespaceOfIssuer } from "./namespace";
import { noteSharedIssuer } from "./shared";

/**
 * A cert-manager issuer with a CA suited to etcd: it is long-lived and keeps its key. Several clusters can share one
 * issuer. For a single cluster, `tls.issuer` is simpler.
 */
export class EtcdIssuer extends ObjectParent {
  /** Pass this as a cluster's `tls.issuerRef`. The name changes with each generation. */
  readonly issuerRef: pulumi.Output<IssuerReference>;

  /**
   * @param opts `provider` or `providers` select the Kubernetes cluster. `protect` blocks a destroy, but allows a new
   * generation.
   * @throws RunError listing every invalid key, before any resource is declared.
   */
  constructor(name: string, args: EtcdIssuerArgs, opts?: pulumi.ComponentResourceOptions) {
    super(
      "etcd:index:EtcdIssuer",
      name,
      {},
      componentOptions(name, withChildAliases("etcd:index:EtcdIssuer", name, opts)),
    );
    assertShape(name, args);
    const reader: Reader<ParsedIssuer> = {
      component: name,
      parse: (known) => parseIssuer(name, known),
      decidingOnly,
      isDeciding: isDecidingForIssuer,
      secretRule: secretValueRule(),
      warn: (problem) => pulumi.log.warn(warningText(problem), this),
    };
    const taken = takeArguments(this, { ...args });
    const { withPlaceholders, resolved, awaits } = readArgs(taken, opts, reader);
    const place = { name, parent: this, connection: connectionOf(this, name) };
    const facts = { path: "", stack: stackName(), awaits, via: providerRef(this) };
    const namespace = namespaceOfIssuer(this, taken, reader, resolved);
    const objects = declareIssuer(place, {
      ...facts,
      withPlaceholders: withPlaceholders.spec,
      namespace,
      replacesNamespace: replacesNamespace(args.namespace),
      unprovenNamespaces: unprovenNamespaces({
        component: name,
        argument: args.namespace,
        namespace,
        loss: ISSUER_LOSS,
      }),
      from: (map) => mapInput(resolved, ({ spec }) => map(spec)),
    });
    const keep = previousGenerationKeeper(() => place, withPlaceholders.spec, facts, objects);
    noteSharedIssuer({ name, resource: this, issuer: withPlaceholders.spec, keep });
    keepProtectedGenerations(this, this, keep);
    void declareProtection(name, this, objects);
    this.issuerRef = dependingOn(issuerRefOf(withPlaceholders.spec), objects);
    // With the `protect` option, the Protection child has the mark instead.
    this.registerOutputs({ issuerRef: this.issuerRef, ...(!hasProtectOption(this) && settledMark(this)) });
  }
}

function decidingOnly({ name, kind, generation, namespace, issuerRef }: Args): Args {
  const plain = isDeferred(namespace) ? "namespace" : namespace;
  return { name, kind, generation, namespace: plain, ...(issuerRef != null && { issuerRef: { name: "issuer" } }) };
}
