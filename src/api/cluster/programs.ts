import type { ProcessId } from "../../../models/kernel/index.ts";
import type { ProgramConfig } from "../../sandbox/node/machine.ts";

const ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";
const API = "kubernetes.default.svc";

/**
 * What a program finds in a pod: the address of the API, and the files of its service account. `KubeConfig.loadFromCluster()` of
 * `@kubernetes/client-node` needs nothing else.
 *
 * @param apiServers each connection goes to one of them, as behind the service `kubernetes`
 */
export function inClusterConfig(config: ProgramConfig, apiServers: readonly ProcessId[]): ProgramConfig {
  return {
    ...config,
    env: { KUBERNETES_SERVICE_HOST: API, KUBERNETES_SERVICE_PORT: "443", POD_NAMESPACE: "default", ...config.env },
    services: { [API]: apiServers, "kubernetes.default": apiServers, kubernetes: apiServers },
    files: {
      [`${ACCOUNT}/token`]: "simulated",
      [`${ACCOUNT}/ca.crt`]: "simulated",
      [`${ACCOUNT}/namespace`]: "default",
    },
  };
}
