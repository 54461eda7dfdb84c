/** The user as which the programs beside a cluster use its API. */
import { dnsLabel, dnsSubdomain } from "../../../../models/apiserver/kinds/names.ts";
import type { ApiServerState } from "../../../../models/apiserver/types.ts";
import type { Micros } from "../../../../models/kernel/index.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { hashKey } from "../../../../models/machinery/tokens.ts";
import type { AccountName } from "../../../../models/machinery/users.ts";
import { type AuthContext, administrator } from "../../cluster/http/auth/context.ts";
import { cachedObjects, withBuiltInPolicy } from "../../cluster/http/auth/readers.ts";
import { withServiceAccounts } from "../../cluster/http/auth/settings.ts";
import { lastingToken } from "../../cluster/http/auth/tokens.ts";
import type { ClusterSpec } from "../../cluster/scenario/schema.ts";

/** The user of programs without a service account. It may do everything. */
export const DEFAULT_USER = "system:serviceaccount:default:default";
/** Its token, and the content of the authority's certificate. */
export const SIMULATED = "simulated";

const KEY = hashKey(SIMULATED);

/**
 * The account that the option `serviceAccount` names.
 *
 * @param objects those with which the cluster begins
 * @throws Error if the name is malformed, or the objects lack the account
 */
export function parseServiceAccount(text: string, objects: readonly unknown[]): AccountName {
  const [name = "", namespace = "default", ...more] = text.split("/").reverse();
  if (more.length > 0 || dnsLabel(namespace).length > 0 || dnsSubdomain(name).length > 0)
    throw new Error(`serviceAccount: expected "name" or "namespace/name", got ${JSON.stringify(text)}`);
  const accounts = (objects as readonly KubeObject[])
    .filter(({ kind }) => kind === "ServiceAccount")
    .map(({ metadata }) => `${metadata.namespace ?? "default"}/${metadata.name}`);
  if (name === "default" || accounts.includes(`${namespace}/${name}`)) return { namespace, name };
  const known = accounts.length === 0 ? "" : `; they have ${accounts.join(", ")}`;
  throw new Error(
    `serviceAccount: the cluster's manifests and objects have no ServiceAccount ${namespace}/${name}${known}`,
  );
}

export function tokenOf(account: AccountName | null): string {
  return account === null ? SIMULATED : lastingToken(account, KEY);
}

/** The cluster of a program with a service account. No scenario can leave these settings out, however it is shrunk. */
export function withAccountSettings(spec: ClusterSpec): ClusterSpec {
  return withServiceAccounts(spec, { authority: SIMULATED, key: SIMULATED });
}

const PERMISSION_KINDS = ["Namespace", "ServiceAccount", "Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding"];

/** How many of a cluster's first objects the permissions of a program may depend on. */
export function permissionObjectsIn({ objects }: ClusterSpec): number {
  return objects.filter(({ kind }) => PERMISSION_KINDS.includes(String(kind))).length;
}

/**
 * What an API server checks a program's request by: its own caches.
 *
 * @param hasAccount whether the programs have a service account, and so no token of an administrator
 */
export function authOf(state: ApiServerState, wallUs: Micros, hasAccount: boolean): AuthContext {
  const cached = cachedObjects(state);
  return {
    objects: state.config.defaultObjects === undefined ? withBuiltInPolicy(cached) : cached,
    wallUs,
    key: KEY,
    staticUser: (token) => (token === SIMULATED && !hasAccount ? administrator(DEFAULT_USER) : null),
  };
}
