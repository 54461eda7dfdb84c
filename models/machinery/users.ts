/**
 * The identity of the user who makes a request (apiserver pkg/authentication/user, pkg/authentication/serviceaccount).
 */
import type { ApiRequest, UserName } from "./api.ts";

/** A user as authentication has found it (authentication/v1 UserInfo). */
export interface UserInfo {
  readonly username: UserName;
  readonly uid?: string;
  readonly groups: readonly string[];
  readonly extra?: Readonly<Record<string, readonly string[]>>;
}

/** The group whose members may do everything, regardless of RBAC roles. */
export const MASTERS_GROUP = "system:masters";
export const AUTHENTICATED_GROUP = "system:authenticated";
export const UNAUTHENTICATED_GROUP = "system:unauthenticated";
export const NODES_GROUP = "system:nodes";

export const ANONYMOUS: UserInfo = { username: "system:anonymous", groups: [UNAUTHENTICATED_GROUP] };

const ACCOUNT_PREFIX = "system:serviceaccount:";

/** The names of a service account. */
export interface AccountName {
  readonly namespace: string;
  readonly name: string;
}

export function accountUserName({ namespace, name }: AccountName): UserName {
  return `${ACCOUNT_PREFIX}${namespace}:${name}`;
}

/** Returns the service account that a user name refers to, or null if the user is not a service account. */
export function accountOf(user: UserName): AccountName | null {
  if (!user.startsWith(ACCOUNT_PREFIX)) return null;
  const [namespace, name, more] = user.slice(ACCOUNT_PREFIX.length).split(":");
  return namespace && name && more === undefined ? { namespace, name } : null;
}

export function accountGroups(namespace: string): readonly string[] {
  return ["system:serviceaccounts", `system:serviceaccounts:${namespace}`];
}

const ADMINISTRATORS: readonly UserName[] = ["admin", "kubernetes-admin", "system:apiserver"];

/** Returns the user info for one of the cluster's own users, with the groups that its credentials would contain. */
export function userNamed(username: UserName): UserInfo {
  if (username === ANONYMOUS.username) return ANONYMOUS;
  return { username, groups: [...groupsOf(username), AUTHENTICATED_GROUP] };
}

function groupsOf(username: UserName): readonly string[] {
  if (ADMINISTRATORS.includes(username)) return [MASTERS_GROUP];
  if (username.startsWith("system:node:")) return [NODES_GROUP];
  const account = accountOf(username);
  return account === null ? [] : accountGroups(account.namespace);
}

type Delegated = ApiRequest & { readonly onBehalfOf?: UserInfo; readonly isImpersonated?: true };

/**
 * Marks a request as made by the HTTP layer on behalf of a user that it has authenticated and authorized. Admission
 * sees that user.
 */
export function onBehalfOf(user: UserInfo, request: ApiRequest): ApiRequest {
  return { ...request, onBehalfOf: user } as Delegated;
}

/**
 * Marks a request as impersonating a user (`kubectl --as`), for whom the API server still has to authorize it. Without
 * a user name, the request is returned unchanged.
 */
export function impersonating(username: UserName | undefined, request: ApiRequest): ApiRequest {
  if (username === undefined) return request;
  return { ...onBehalfOf(userNamed(username), request), isImpersonated: true } as Delegated;
}

/** The user that `kubectl --as` has named, or undefined. */
export function impersonatedUserOf(request: Delegated): UserInfo | undefined {
  return request.isImpersonated ? request.onBehalfOf : undefined;
}

/**
 * Returns the user on whose behalf the HTTP layer or kubectl makes a request, or undefined if the sender makes it for
 * itself.
 */
export function delegatedUserOf(request: ApiRequest): UserInfo | undefined {
  const original: Delegated = request.verb === "create" ? (request.instead ?? request) : request;
  return original.onBehalfOf;
}

/**
 * Returns the effective user of a request: the delegated user if there is one, or else `sender`, the user who sent the
 * message.
 */
export function userInfoOf(sender: UserName, request: ApiRequest): UserInfo {
  return delegatedUserOf(request) ?? userNamed(sender);
}
