import type { KubeObject } from "../../machinery/kinds/index.ts";
import { annotationOf } from "../../machinery/meta.ts";
import { MOUNTABLE_SECRETS_ANNOTATION } from "../../machinery/well-known.ts";
import type { KindRules } from "./base.ts";

export interface ServiceAccount extends KubeObject {
  readonly secrets?: readonly { readonly name?: string }[];
  readonly imagePullSecrets?: readonly { readonly name?: string }[];
  readonly automountServiceAccountToken?: boolean;
}

/** The rules for ServiceAccounts (kubernetes pkg/registry/core/serviceaccount/strategy.go). */
export const SERVICE_ACCOUNT: KindRules<ServiceAccount> = {
  create: withSecretNames,
  update: withSecretNames,
  warnings(account, old) {
    if (!limitsSecrets(account) || (old !== null && limitsSecrets(old))) return [];
    const advice = "prefer separate namespaces to isolate access to mounted secrets";
    return [`metadata.annotations[${MOUNTABLE_SECRETS_ANNOTATION}]: deprecated in v1.32+; ${advice}`];
  },
};

/** Reduces each reference in a service account's `secrets` to its name. */
function withSecretNames(account: ServiceAccount): ServiceAccount {
  if (account.secrets === undefined) return account;
  return { ...account, secrets: account.secrets.map(({ name }) => (name ? { name } : {})) };
}

function limitsSecrets(account: ServiceAccount): boolean {
  return annotationOf(account, MOUNTABLE_SECRETS_ANNOTATION) !== null;
}
