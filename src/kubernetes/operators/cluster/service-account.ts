/** The identity with which the user's programs authenticate to a cluster's API. */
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

/** The user name of programs that have no service account. This user has all permissions. */
export const DEFAULT_USER = "system:serviceaccount:default:default";
/** The placeholder that serves as the default user's token and as the content of the CA certificate. */
export const SIMULATED = "simulated";

const KEY = hashKey(SIMULATED);

/**
 * Parses the option `serviceAccount` and returns the account that it names.
 *
 * @param objects the cluster's initial objects
 * @throws Error if the name is malformed, or the account is not among the objects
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

/**
 * Adds the cluster settings that a program with a service account needs. They are added to every scenario, so shrinking
 * cannot remove them.
 */
export function withAccountSettings(spec: ClusterSpec): ClusterSpec {
  return withServiceAccounts(spec, { authority: SIMULATED, key: SIMULATED });
}

const PERMISSION_KINDS = ["Namespace", "ServiceAccount", "Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding"];

/** Counts the cluster's initial objects that a program's permissions may depend on. */
export function permissionObjectsIn({ objects }: ClusterSpec): number {
  return objects.filter(({ kind }) => PERMISSION_KINDS.includes(String(kind))).length;
}

/**
 * Returns the context in which an API server authenticates and authorises a program's request, based on its own caches.
 *
 * @param hasAccount whether the programs have a service account, and therefore no administrator token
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
