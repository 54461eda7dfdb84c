import type { ObjectReader } from "../../../../../models/apiserver/authorization/authorizer.ts";
import type { Micros } from "../../../../../models/kernel/index.ts";
import type { Status, UserName } from "../../../../../models/machinery/api.ts";
import { hashKey, type TokenKey } from "../../../../../models/machinery/tokens.ts";
import { MASTERS_GROUP, type UserInfo, userNamed } from "../../../../../models/machinery/users.ts";

/** The data that a server needs to authenticate and authorise a request. */
export interface AuthContext {
  /** Accounts, roles and bindings, and the objects to which tokens are bound. */
  readonly objects: ObjectReader;
  /** The current wall-clock time, against which the expiry of tokens is checked. */
  readonly wallUs: Micros;
  readonly key: TokenKey;
  /** The user of a token that the server was started with, as in --token-auth-file. */
  staticUser(token: string): UserInfo | null;
  /** Called for each request that the user's roles do not allow. */
  onForbidden?(user: UserInfo, status: Status): void;
}

/** The user of a request, and the server at which it has arrived. */
export interface Caller {
  readonly user: UserInfo;
  readonly auth: AuthContext;
}

/** A user who may do everything. */
export function administrator(name: UserName): UserInfo {
  const { groups } = userNamed(name);
  return { username: name, groups: groups.includes(MASTERS_GROUP) ? groups : [MASTERS_GROUP, ...groups] };
}

/**
 * Returns a caller with administrator rights, for a server that does no authentication or authorisation and has no
 * service accounts or roles.
 */
export function uncheckedCaller(name: UserName): Caller {
  const objects: ObjectReader = { get: () => null, list: () => [] };
  return { user: administrator(name), auth: { objects, wallUs: 0, key: hashKey(""), staticUser: () => null } };
}
