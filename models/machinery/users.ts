/** Who makes a request (apiserver pkg/authentication/user, pkg/authentication/serviceaccount). */
import type { ApiRequest, UserName } from "./api.ts";

/** A user as authentication has found it (authentication/v1 UserInfo). */
export interface UserInfo {
  readonly username: UserName;
  readonly uid?: string;
  readonly groups: readonly string[];
  readonly extra?: Readonly<Record<string, readonly string[]>>;
}

/** Its members may do everything, whatever the roles say. */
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

/** The service account that a user is, or null. */
export function accountOf(user: UserName): AccountName | null {
  if (!user.startsWith(ACCOUNT_PREFIX)) return null;
  const [namespace, name, more] = user.slice(ACCOUNT_PREFIX.length).split(":");
  return namespace && name && more === undefined ? { namespace, name } : null;
}

export function accountGroups(namespace: string): readonly string[] {
  return ["system:serviceaccounts", `system:serviceaccounts:${namespace}`];
}

const ADMINISTRATORS: readonly UserName[] = ["admin", "kubernetes-admin", "system:apiserver"];

/** A user of the cluster itself, with the groups that its credentials would name. */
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

/** A request that the HTTP layer makes for a user whom it has authenticated and authorised. Admission sees that user. */
export function onBehalfOf(user: UserInfo, request: ApiRequest): ApiRequest {
  return { ...request, onBehalfOf: user } as Delegated;
}

/** A request of `kubectl --as`, which the API server still has to authorise. Without a user, it stays as it is. */
export function impersonating(username: UserName | undefined, request: ApiRequest): ApiRequest {
  if (username === undefined) return request;
  return { ...onBehalfOf(userNamed(username), request), isImpersonated: true } as Delegated;
}

/** The user that `kubectl --as` has named, or undefined. */
export function impersonatedUserOf(request: Delegated): UserInfo | undefined {
  return request.isImpersonated ? request.onBehalfOf : undefined;
}

/** The user for whom the HTTP layer or kubectl makes a request. Undefined: the sender makes it for itself. */
export function delegatedUserOf(request: ApiRequest): UserInfo | undefined {
  const original: Delegated = request.verb === "create" ? (request.instead ?? request) : request;
  return original.onBehalfOf;
}

/** The user whose request it is. `sender` is the user of the message. */
export function userInfoOf(sender: UserName, request: ApiRequest): UserInfo {
  return delegatedUserOf(request) ?? userNamed(sender);
}
