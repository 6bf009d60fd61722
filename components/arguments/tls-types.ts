import type * as pulumi from "@pulumi/pulumi";

/**
 * Resolves to `Args`, but lets the compiler infer `Given` from the argument. A parameter of type `Given` itself would
 * accept misspelled keys.
 */
export type Inferring<Given, Args> = [Given] extends [never] ? Given : Args;

/** An output of type `string` if the arguments are known to have `tls`, and `string | undefined` otherwise. */
export type TlsOutput<Given> = pulumi.Output<string | Absent<Given>>;

/** The mapped type makes the compiler compare two clusters by their outputs, and not by all of their arguments. */
type Absent<Given> = Readonly<Given> extends { tls: object } ? never : undefined;
