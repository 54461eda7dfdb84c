/** Finds the user of a bearer token (kubernetes pkg/serviceaccount, jwt.go, claims.go and legacy.go). */
import { listed } from "../../../../../models/apiserver/authorization/escalation.ts";
import { isObject, type Micros } from "../../../../../models/kernel/index.ts";
import { base64 } from "../../../../../models/machinery/base64.ts";
import type { KubeObject, StringMap } from "../../../../../models/machinery/kinds/index.ts";
import { notFound } from "../../../../../models/machinery/status.ts";
import { UNIX_EPOCH_US, wallOf } from "../../../../../models/machinery/time.ts";
import { type SecretToken, secretTokenOf, signedToken, type TokenKey } from "../../../../../models/machinery/tokens.ts";
import { type AccountName, accountUserName, type UserInfo, userNamed } from "../../../../../models/machinery/users.ts";
import { AUTHENTICATION_EXTRA_PREFIX as EXTRA } from "../../../../../models/machinery/well-known.ts";
import type { AuthContext } from "./context.ts";

/** The issuer of tokens, and the audience of those for the API, as kubeadm sets them. */
export const API_AUDIENCE = "https://kubernetes.default.svc.cluster.local";
export const NODE_NAME_EXTRA = `${EXTRA}node-name`;

/** A token is accepted this long after it has expired, or after the deletion of its object was due. */
const LEEWAY_SECONDS = 60;
const INVALIDATED = "service account token has been invalidated";

export interface ObjectRef {
  readonly name: string;
  /** The object's UID. If omitted, the reference matches any object with this name. */
  readonly uid?: string;
}

/**
 * The objects to which a token is bound: the token becomes invalid when they are deleted. For a token bound to a pod,
 * the node is only informational.
 */
export interface BoundObjects {
  readonly pod?: ObjectRef;
  readonly secret?: ObjectRef;
  readonly node?: ObjectRef;
}

/** The claims of a service account's JWT. Times are in seconds since 1970. */
export interface Claims {
  readonly aud: readonly string[];
  readonly exp?: number;
  readonly iat?: number;
  readonly iss: string;
  readonly jti?: string;
  readonly "kubernetes.io": BoundObjects & { readonly namespace: string; readonly serviceaccount: ObjectRef };
  readonly nbf?: number;
  readonly sub: string;
}

export type Authentication =
  | { readonly kind: "accepted"; readonly user: UserInfo; readonly audiences: readonly string[] }
  /** The token was rejected. `error` is empty if the token was not issued by this cluster. */
  | { readonly kind: "rejected"; readonly error: string };

export function unixSeconds(wallUs: Micros): number {
  return Math.floor((wallUs - UNIX_EPOCH_US) / 1e6);
}

/**
 * Creates a token that never expires, and is valid whenever a service account with this name exists. The token can be
 * created before the account.
 */
export function lastingToken(account: AccountName, key: TokenKey): string {
  const own = { namespace: account.namespace, serviceaccount: { name: account.name } };
  const claims: Claims = {
    aud: [API_AUDIENCE],
    iss: API_AUDIENCE,
    "kubernetes.io": own,
    sub: accountUserName(account),
  };
  return signedToken(claims, key);
}

/** Whether a token has the form of a JWT, as service account tokens do. */
export function isWebToken(token: string): boolean {
  return /^[\w-]+\.[\w-]+\.[\w-]*$/.test(token);
}

/**
 * Authenticates a bearer token, and returns its user or a rejection.
 *
 * @param audiences the token must be valid for at least one of these
 */
export function authenticateToken(
  auth: AuthContext,
  token: string,
  audiences: readonly string[] = [API_AUDIENCE],
): Authentication {
  const user = auth.staticUser(token);
  if (user !== null) return forAudiences(user, [API_AUDIENCE], audiences);
  const claims = claimsIn(token);
  if (claims === null) return rejected("");
  const inSecret = secretTokenOf(claims);
  if (inSecret !== null) {
    const error = secretTokenError(auth, token, inSecret);
    return error === null
      ? forAudiences(accountUser(inSecret, inSecret.uid), [API_AUDIENCE], audiences)
      : rejected(error);
  }
  if (claims["iss"] !== API_AUDIENCE) return rejected("");
  const dot = token.lastIndexOf(".");
  if (auth.key.sign(token.slice(0, dot)) !== token.slice(dot + 1))
    return rejected("go-jose/go-jose: error in cryptographic primitive");
  return authenticateClaims(auth, claims as unknown as Claims, audiences);
}

function rejected(error: string): Authentication {
  return { kind: "rejected", error };
}

function claimsIn(token: string): Readonly<Record<string, unknown>> | null {
  if (!isWebToken(token)) return null;
  try {
    const claims: unknown = JSON.parse(Buffer.from(token.split(".")[1]!, "base64url").toString());
    return isObject(claims) ? claims : null;
  } catch {
    return null;
  }
}

function forAudiences(user: UserInfo, own: readonly string[], wanted: readonly string[]): Authentication {
  const audiences = wanted.filter((audience) => own.includes(audience));
  if (audiences.length > 0) return { kind: "accepted", user, audiences };
  return rejected(`token audiences ${listed(own)} is invalid for the target audiences ${listed(wanted)}`);
}

function accountUser(account: AccountName, uid: string): UserInfo {
  return { ...userNamed(accountUserName(account)), uid };
}

function authenticateClaims(auth: AuthContext, claims: Claims, audiences: readonly string[]): Authentication {
  const { namespace, serviceaccount, pod, secret, node } = claims["kubernetes.io"];
  const account = auth.objects.get("serviceaccounts", namespace, serviceaccount.name);
  const extra = extraOf(claims);
  const user = accountUser({ namespace, name: serviceaccount.name }, account?.metadata.uid ?? "");
  const found = forAudiences(Object.keys(extra).length === 0 ? user : { ...user, extra }, claims.aud, audiences);
  if (found.kind === "rejected") return found;
  const oldest = unixSeconds(auth.wallUs) - LEEWAY_SECONDS;
  if (claims.exp !== undefined && claims.exp < oldest) return rejected("service account token has expired");
  if (account === null) return rejected(notFound("serviceaccounts", serviceaccount.name).message);
  if (serviceaccount.uid !== undefined && serviceaccount.uid !== account.metadata.uid)
    return rejected(`service account UID (${account.metadata.uid}) does not match claim (${serviceaccount.uid})`);
  if (isDeletedBefore(account, oldest))
    return rejected(`service account ${namespace}/${serviceaccount.name} has been deleted`);
  const [kind, ref] = pod !== undefined ? ["pod", pod] : secret !== undefined ? ["secret", secret] : ["node", node];
  if (ref === undefined) return found;
  const bound = auth.objects.get(`${kind}s`, kind === "node" ? "" : namespace, ref.name);
  if (bound === null) return rejected(INVALIDATED);
  if (bound.metadata.uid !== ref.uid)
    return rejected(
      `${kind} UID (${bound.metadata.uid}) does not match service account ${kind} ref claim (${ref.uid})`,
    );
  return isDeletedBefore(bound, oldest) ? rejected(INVALIDATED) : found;
}

function isDeletedBefore({ metadata: { deletionTimestamp } }: KubeObject, seconds: number): boolean {
  return deletionTimestamp !== undefined && unixSeconds(wallOf(deletionTimestamp)) < seconds;
}

/**
 * Returns the `extra` attributes of a service account's user, taken from the token's claims (apiserver
 * pkg/authentication/serviceaccount/util.go, UserInfo).
 */
function extraOf({ jti, "kubernetes.io": { pod, node } }: Claims): NonNullable<UserInfo["extra"]> {
  const all = {
    [`${EXTRA}credential-id`]: jti && `JTI=${jti}`,
    [NODE_NAME_EXTRA]: node?.name,
    [`${EXTRA}node-uid`]: node?.uid,
    [`${EXTRA}pod-name`]: pod?.name,
    [`${EXTRA}pod-uid`]: pod?.uid,
  };
  return Object.fromEntries(Object.entries(all).flatMap(([key, value]) => (value ? [[key, [value]]] : [])));
}

/**
 * Returns why a Secret-based token is invalid, or null if it is valid. The token is valid while its Secret contains it.
 * That is safe because anyone who can write the Secret could get a token anyway.
 */
function secretTokenError({ objects }: AuthContext, token: string, claims: SecretToken): string | null {
  const { namespace, name, uid } = claims;
  const secret: (KubeObject & { readonly data?: StringMap }) | null = objects.get("secrets", namespace, claims.secret);
  if (secret === null || secret.metadata.deletionTimestamp !== undefined) return "Token has been invalidated";
  if (secret.data?.["token"] !== base64(token)) return "Token does not match server's copy";
  const account = objects.get("serviceaccounts", namespace, name);
  if (account === null) return notFound("serviceaccounts", name).message;
  if (account.metadata.deletionTimestamp !== undefined) return `ServiceAccount ${namespace}/${name} has been deleted`;
  if (account.metadata.uid === uid) return null;
  return `ServiceAccount UID (${account.metadata.uid}) does not match claim (${uid})`;
}
