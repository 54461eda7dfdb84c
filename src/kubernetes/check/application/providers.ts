/** Finds the workloads behind each Service, and the ports that its clients use. */
import type { KubeObject, Service } from "../../../../models/machinery/kinds/index.ts";
import { isExternal, resolveAlias } from "../../cluster/driver/ingress.ts";
import { clientPortsOf, isForMetrics } from "./guesses/service-roles.ts";
import { selects, serviceKey } from "./selection.ts";
import type { Provider, StatedAbout } from "./types.ts";

/** Returns the provider for the name of each Service that leads to pods in the cluster, even if there are none. */
export function hostsIn(
  objects: readonly KubeObject[],
  workloads: readonly KubeObject[],
  statedAbout: StatedAbout,
): ReadonlyMap<string, Provider> {
  const services = objects.filter((object): object is Service => object.kind === "Service");
  const providers = new Map(services.map((service) => [service, providerOf(service, workloads, statedAbout)]));
  return new Map(
    services.flatMap((service) => {
      const target = resolveAlias(service, services);
      return isExternal(target) ? [] : [[serviceKey(service), providers.get(target)!]];
    }),
  );
}

function providerOf(service: Service, workloads: readonly KubeObject[], statedAbout: StatedAbout): Provider {
  const stated = statedAbout(service);
  const ports = stated("ports")?.value;
  return {
    service,
    workloads: workloads.filter((workload) => selects(service, workload)),
    clientPorts:
      ports === undefined
        ? clientPortsOf(service)
        : (service.spec.ports ?? []).filter(({ name = "", port }) => ports.includes(port) || ports.includes(name)),
    isForMetrics: ports === undefined ? isForMetrics(service) : ports.length === 0,
    arePortsStated: ports !== undefined,
    isOptional: stated("optional"),
  };
}
