/** Chooses the ports on which a Service is measured. */

import type { EndpointSlice, Service } from "../../../models/machinery/kinds/index.ts";
import { backendsOf, hasBackends } from "../cluster/driver/ingress.ts";
import {
  backendName,
  type EntryPoint,
  type ObjectSource,
  type Reachability,
  slicesOf,
} from "../cluster/driver/reachability.ts";
import { clientPortsOf } from "./application/guesses/service-roles.ts";
import type { Application } from "./application/index.ts";
import { serviceKey } from "./application/selection.ts";

/**
 * Returns the names of the ports that count for a Service: those for clients that answer, or else all that answer. For
 * an Ingress or a route, returns the backends that answer. The cluster must be free of faults, because a port that an
 * incident takes down still counts.
 */
export function measuredPortsOf(
  entryPoint: EntryPoint,
  steady: Reachability,
  application?: Application,
): readonly string[] {
  if (hasBackends(entryPoint))
    return backendsOf(entryPoint)
      .map(backendName)
      .filter((name) => steady.answeredShare(entryPoint, undefined, [name]) > 0);
  const service = entryPoint as Service;
  const answering = (service.spec.ports ?? []).filter(
    ({ name = "" }) => steady.answeredShare(service, undefined, [name]) > 0,
  );
  const clientPorts = application?.providers.get(serviceKey(service))?.clientPorts ?? clientPortsOf(service);
  const forClients = answering.filter(({ name = "" }) => clientPorts.some((port) => (port.name ?? "") === name));
  return (forClients.length > 0 ? forClients : answering).map(({ name = "" }) => name);
}

/** Whether an entry point answers any request, on any of its ports. */
export function isAnswering(entryPoint: EntryPoint, steady: Reachability): boolean {
  return steady.answeredShare(entryPoint, undefined, measuredPortsOf(entryPoint, steady)) > 0;
}

/** Returns the names of a Service's ports that have a pod, even if its program does not listen yet. */
export function portsWithPods(service: Service, cluster: ObjectSource): readonly string[] {
  return slicesOf(service, cluster.objects<EndpointSlice>("endpointslices")).flatMap(({ endpoints, ports }) =>
    endpoints?.length ? (ports ?? []).map(({ name = "" }) => name) : [],
  );
}
