/** The algorithms that every supported release of etcd signs tokens with. */
export const SIGN_METHODS = [
  "RS256",
  "RS384",
  "RS512",
  "PS256",
  "PS384",
  "PS512",
  "ES256",
  "ES384",
  "ES512",
  "HS256",
  "HS384",
  "HS512",
] as const;

/** Where members mount the key. */
export const JWT_KEY = { folder: "/var/run/etcd/jwt", file: "key" } as const;

export interface JwtSpec {
  secretName: string;
  /** The key within the Secret. */
  key: string;
  signMethod: (typeof SIGN_METHODS)[number];
  ttl: string;
}

/** The value of the `auth-token` flag. */
export function tokenOptions({ signMethod, ttl }: JwtSpec): string {
  return `jwt,priv-key=${JWT_KEY.folder}/${JWT_KEY.file},sign-method=${signMethod},ttl=${ttl}`;
}
