/** The tokens of service accounts, which are JSON Web Tokens (RFC 7519; kubernetes pkg/serviceaccount). */
import { base64 } from "./base64.ts";
import { uidFrom } from "./hash.ts";
import { type AccountName, accountUserName } from "./users.ts";
import { SECRET_TOKEN_CLAIM_PREFIX as CLAIM } from "./well-known.ts";

/** Signs tokens. */
export interface TokenKey {
  /** The name of the algorithm in the header of a token. */
  readonly algorithm: string;
  /** The signature of a text, in characters that a URL may have. */
  sign(text: string): string;
}

/**
 * Creates a signing key that pure code can use. Its hash is not cryptographic, so the token's header declares it as
 * unsigned.
 */
export function hashKey(secret: string): TokenKey {
  return { algorithm: "none", sign: (text) => uidFrom(`${secret} ${text}`).replaceAll("-", "") };
}

export function signedToken(claims: object, key: TokenKey): string {
  const text = [{ alg: key.algorithm }, claims].map((part) => base64Url(JSON.stringify(part))).join(".");
  return `${text}.${key.sign(text)}`;
}

function base64Url(text: string): string {
  return base64(text).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/** The issuer of the tokens in Secrets. */
const SECRET_ISSUER = "kubernetes/serviceaccount";

/**
 * The claims of a legacy service account token that is stored in a Secret (pkg/serviceaccount/legacy.go). Such a token
 * does not expire.
 */
export interface SecretToken extends AccountName {
  readonly uid: string;
  readonly secret: string;
}

export function claimsOfSecretToken(token: SecretToken): object {
  return {
    iss: SECRET_ISSUER,
    [`${CLAIM}namespace`]: token.namespace,
    [`${CLAIM}secret.name`]: token.secret,
    [`${CLAIM}service-account.name`]: token.name,
    [`${CLAIM}service-account.uid`]: token.uid,
    sub: accountUserName(token),
  };
}

/**
 * Reads the service account and the name of the Secret from the JWT claims of a legacy service account token: the
 * inverse of {@link claimsOfSecretToken}. Returns null if the claims have another issuer.
 */
export function secretTokenOf(claims: Readonly<Record<string, unknown>>): SecretToken | null {
  if (claims["iss"] !== SECRET_ISSUER) return null;
  const claim = (name: string) => String(claims[`${CLAIM}${name}`]);
  return {
    namespace: claim("namespace"),
    name: claim("service-account.name"),
    uid: claim("service-account.uid"),
    secret: claim("secret.name"),
  };
}
