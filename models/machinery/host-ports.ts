/** The ports of a node that pods take. The scheduler and kubelets share these rules. */
import type { Pod } from "./kinds/index.ts";

/** A host port that a pod uses. */
export interface HostPort {
  readonly ip: string;
  readonly protocol: string;
  readonly port: number;
}

const NO_PORTS: readonly HostPort[] = Object.freeze([]);

/** The host ports of containers and sidecars (pkg/scheduler/util, GetHostPorts). */
export function hostPortsOf({ spec }: Pod): readonly HostPort[] {
  const sidecars = spec.initContainers?.filter(({ restartPolicy }) => restartPolicy === "Always") ?? [];
  const found: HostPort[] = [];
  for (const container of sidecars.length === 0 ? spec.containers : [...spec.containers, ...sidecars])
    for (const { hostPort = 0, hostIP, protocol } of container.ports ?? [])
      if (hostPort > 0) found.push({ ip: hostIP || "0.0.0.0", protocol: protocol || "TCP", port: hostPort });
  return found.length === 0 ? NO_PORTS : found;
}

/**
 * Whether a host port conflicts with one that is in use. The IP 0.0.0.0 conflicts with every address (types.go,
 * HostPortInfo.CheckConflict).
 */
export function portsConflict(wanted: HostPort, used: readonly HostPort[]): boolean {
  for (const { ip, protocol, port } of used)
    if (port === wanted.port && protocol === wanted.protocol)
      if (ip === wanted.ip || ip === "0.0.0.0" || wanted.ip === "0.0.0.0") return true;
  return false;
}
