import type { SystemSchema } from "../../scenario/schema.ts";

/** The certificate and key from which a cluster's API servers and controllers create credentials for their clients. */
interface ClusterSecrets {
  /** The certificate of the cluster's authority, in PEM. */
  readonly authority: string;
  /** A key that makes the tokens in Secrets hard to guess. */
  readonly key: string;
}

/**
 * Enables everything related to service accounts and their roles: the default admission plugins, the built-in roles and
 * other default objects, and the controllers for accounts, tokens and roles. Settings that `system` already has are
 * kept.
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
