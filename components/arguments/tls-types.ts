import type * as pulumi from "@pulumi/pulumi";

/**
 * Is `Args`, but lets the compiler infer `Given` from the argument. A parameter of type `Given` itself would accept
 * misspelt keys.
 */
export type Inferring<Given, Args> = [Given] extends [never] ? Given : Args;

/** An output that is a string if the arguments certainly have `tls`. */
export type TlsOutput<Given> = pulumi.Output<string | Absent<Given>>;

/** The mapped type makes the compiler compare two clusters by their outputs, and not by all of their arguments. */
type Absent<Given> = Readonly<Given> extends { tls: object } ? never : undefined;
