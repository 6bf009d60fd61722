import type * as pulumi from "@pulumi/pulumi";
import type { IssuerSpec } from "../../config";
import { keepIfProtected } from "../options/previously-protected";
import { recordedChildren } from "../resources/recorded-children";
import type { KeepIssuer } from "./shared";

/** See `keepIfProtected`. `parent`: the parent of the issuer's objects. */
export function keepProtectedGenerations(component: pulumi.Resource, parent: pulumi.Resource, keep: KeepIssuer): void {
  keepIfProtected(component, async () => {
    const type = "pulumi-nodejs:dynamic/etcd:IssuerSecret";
    const keys = await recordedChildren<{ issuer: IssuerSpec }>(parent, type, /^-\d+$/);
    return keys.flatMap(({ issuer }) => keep(issuer));
  });
}
