/** Lets a user act as another one (apiserver pkg/endpoints/filters/impersonation). */
import { accessRefusal, type ObjectReader } from "../../../../../models/apiserver/authorization/authorizer.ts";
import type { Access } from "../../../../../models/apiserver/authorization/rules.ts";
import { badRequest } from "../../../../../models/machinery/status.ts";
import {
  ANONYMOUS,
  AUTHENTICATED_GROUP,
  accountGroups,
  accountOf,
  MASTERS_GROUP,
  NODES_GROUP,
  UNAUTHENTICATED_GROUP,
  type UserInfo,
} from "../../../../../models/machinery/users.ts";
import { type HttpRequest, headerOf } from "../http.ts";
import { StatusError } from "../status-errors.ts";
import { NODE_NAME_EXTRA } from "./tokens.ts";

const GROUP = "authentication.k8s.io";
const EXTRA = "impersonate-extra-";
const NODE = "system:node:";

/**
 * A mode of impersonation: the permissions that the sender needs for it, and the groups that the impersonated user
 * gets.
 */
interface Mode {
  readonly needs: readonly Access[];
  readonly groups: readonly string[];
}

/**
 * The user that a request is made as.
 *
 * @throws StatusError if the sender may not impersonate that user
 */
export function impersonatedUser(objects: ObjectReader, sender: UserInfo, http: HttpRequest, access: Access): UserInfo {
  const wanted = wantedUser(http);
  if (wanted === null) return sender;
  const modes = [...constrainedModes(sender, wanted, access), unconstrainedMode(wanted)];
  const refusals = modes.map(({ needs }) => needs.map((need) => accessRefusal(objects, sender, need)).find(Boolean));
  // No constrained mode makes an administrator.
  const first = wanted.groups.includes(MASTERS_GROUP) ? modes.length - 1 : 0;
  const mode = modes[refusals.indexOf(undefined, first)];
  if (mode === undefined) throw new StatusError(refusals.find(Boolean)!);
  const { groups } = mode;
  const isAnonymous = wanted.username === ANONYMOUS.username || groups.includes(UNAUTHENTICATED_GROUP);
  const implied = isAnonymous ? UNAUTHENTICATED_GROUP : AUTHENTICATED_GROUP;
  return { ...wanted, groups: groups.includes(implied) ? groups : [...groups, implied] };
}

function wantedUser(http: HttpRequest): UserInfo | null {
  const all = (name: string) => [http.headers[name] ?? []].flat();
  const username = headerOf(http, "impersonate-user");
  const uid = headerOf(http, "impersonate-uid");
  const groups = all("impersonate-group");
  const extras = Object.keys(http.headers).filter((name) => name.startsWith(EXTRA));
  if (username === "") {
    if (uid === "" && groups.length === 0 && extras.length === 0) return null;
    throw new StatusError(badRequest("requested a UID, groups or extra values without impersonating a user name"));
  }
  const extra = Object.fromEntries(extras.map((name) => [unescaped(name.slice(EXTRA.length)), all(name)]));
  return { username, ...(uid === "" ? {} : { uid }), groups, ...(extras.length === 0 ? {} : { extra }) };
}

function unescaped(key: string): string {
  try {
    return decodeURIComponent(key);
  } catch {
    return key;
  }
}

/**
 * Returns the impersonation mode that uses the verb `impersonate`, which allows everything that the impersonated user
 * may do.
 */
function unconstrainedMode(wanted: UserInfo): Mode {
  const account = accountOf(wanted.username);
  const groups = account !== null && wanted.groups.length === 0 ? accountGroups(account.namespace) : wanted.groups;
  return { needs: partsOf(wanted, "impersonate", ""), groups };
}

/**
 * Returns the constrained impersonation modes. Each needs one permission to impersonate the user, and another for the
 * action performed as that user.
 */
function constrainedModes(sender: UserInfo, wanted: UserInfo, access: Access): readonly Mode[] {
  const mode = (name: string, parts: (verb: string) => readonly Access[], groups: readonly string[]): Mode => ({
    needs: [{ ...access, verb: `impersonate-on:${name}:${access.verb}` }, ...parts(`impersonate:${name}`)],
    groups,
  });
  const parts = (verb: string) => partsOf(wanted, verb, GROUP);
  const hasOnlyName = wanted.groups.length === 0 && wanted.uid === undefined && wanted.extra === undefined;
  const account = accountOf(wanted.username);
  if (account !== null) return hasOnlyName ? [mode("serviceaccount", parts, accountGroups(account.namespace))] : [];
  if (!wanted.username.startsWith(NODE)) return [mode("user-info", parts, wanted.groups)];
  if (!hasOnlyName) return [];
  const node = wanted.username.slice(NODE.length);
  const nodeMode = (kind: string, name: string) =>
    mode(kind, (verb) => [{ verb, group: GROUP, resource: "nodes", name }], [NODES_GROUP]);
  const isOnNode = accountOf(sender.username) !== null && sender.extra?.[NODE_NAME_EXTRA]?.join() === node;
  return [...(isOnNode ? [nodeMode("associated-node", "*")] : []), nodeMode("arbitrary-node", node)];
}

/**
 * Returns the permissions needed to impersonate a user: one for each part of the identity (name, uid, groups and
 * extras). `group` is the API group of users, service accounts and groups.
 */
function partsOf({ username, uid, groups, extra = {} }: UserInfo, verb: string, group: string): readonly Access[] {
  const account = accountOf(username);
  return [
    {
      verb,
      group,
      ...(account === null ? { resource: "users", name: username } : { resource: "serviceaccounts", ...account }),
    },
    ...(uid === undefined ? [] : [{ verb, group: GROUP, resource: "uids", name: uid }]),
    ...groups.map((name) => ({ verb, group, resource: "groups", name })),
    ...Object.entries(extra).flatMap(([subresource, values]) =>
      values.map((name) => ({ verb, group: GROUP, resource: "userextras", subresource, name })),
    ),
  ];
}
