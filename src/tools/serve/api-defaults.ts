import type { ClusterOptions } from "../../cluster/system/system.ts";

/**
 * Gives the API servers the admission plugins and the objects of a real cluster.
 *
 * @param authority the certificate of the cluster's authority, in PEM
 * @param isBare whether pods need no service account, as in envtest
 */
export function withApiDefaults(system: ClusterOptions, authority: string, isBare: boolean): ClusterOptions {
  const { config } = system;
  const disableAdmissionPlugins = isBare ? ["ServiceAccount"] : [];
  const apiServer = { ...config?.apiServer, disableAdmissionPlugins, defaultObjects: { authority } };
  return { ...system, config: { ...config, apiServer } };
}
