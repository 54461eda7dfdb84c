import type { SystemSchema } from "../../scenario/schema.ts";

/** What the API servers and the controllers of a cluster tell their clients. */
interface ClusterSecrets {
  /** The certificate of the cluster's authority, in PEM. */
  readonly authority: string;
  /** Makes the tokens in Secrets hard to guess. */
  readonly key: string;
}

/**
 * Turns on all that belongs to service accounts and their roles: the default admission plugins, the built-in roles and
 * the other default objects, and the controllers of accounts, tokens and roles. Settings that the system has are kept.
 */
export function withServiceAccounts<Options extends typeof SystemSchema.Encoded>(
  system: Options,
  secrets: ClusterSecrets,
): Options {
  const { config } = system;
  const { authority } = secrets;
  const apiServer = { disableAdmissionPlugins: [], defaultObjects: { authority }, ...config?.apiServer };
  const controllers = {
    serviceaccount: {},
    "root-ca-certificate-publisher": { authority },
    "serviceaccount-token": { ...secrets },
    "clusterrole-aggregation": {},
    ...config?.controllers,
  };
  return { ...system, config: { ...config, apiServer, controllers } };
}
