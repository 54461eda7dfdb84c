/** Resolves addresses inside the cluster to the pods that a connection would reach. */
import type { Pod, Service } from "../../../../../models/machinery/kinds/index.ts";
import { isDeleting } from "../../../../../models/machinery/meta.ts";
import { isPodReady } from "../../../../../models/machinery/pods.ts";
import { matchesLabels, selectorOfLabels } from "../../../../../models/machinery/selectors.ts";
import type { Line } from "./answers.ts";

type Objects = Line["objects"];

export interface Endpoint {
  readonly pod: Pod;
  readonly port: number;
}

/** Returns the pods that a Service selects, ready or not, each with the target port for the given Service port. */
export function selectedEndpoints(objects: Objects, { metadata, spec }: Service, port: number): readonly Endpoint[] {
  // A headless Service does not map ports, because its name resolves directly to the addresses of its pods.
  const served = spec.clusterIP === "None" ? { port } : spec.ports?.find((one) => one.port === port);
  if (served === undefined || spec.selector === undefined) return [];
  const target = served.targetPort ?? port;
  return (objects.list("pods", metadata.namespace ?? "") as readonly Pod[]).flatMap((pod) => {
    const named = pod.spec.containers.flatMap(({ ports = [] }) => ports).find(({ name }) => name === target);
    const number = typeof target === "number" ? target : named?.containerPort;
    const isSelected = matchesLabels(selectorOfLabels(spec.selector), pod.metadata.labels);
    return isSelected && number !== undefined ? { pod, port: number } : [];
  });
}

/**
 * Returns the running pods behind an address, or null if the address is outside the cluster.
 *
 * @param host an IP address, or a name in the cluster's DNS
 * @param from the namespace of the client
 */
export function endpointsAt(objects: Objects, host: string, port: number, from: string): readonly Endpoint[] | null {
  const name = host.toLowerCase().replace(/(\.cluster\.local)?\.?$/, "");
  const address = /^(\d+[.-]\d+[.-]\d+[.-]\d+)(\.[^.]+\.pod)?$/.exec(name)?.[1]?.replaceAll("-", ".");
  const found = address === undefined ? endpointsNamed(objects, name, port, from) : endpointsOf(objects, address, port);
  return found?.filter(({ pod }) => pod.status?.phase === "Running") ?? null;
}

function endpointsOf(objects: Objects, address: string, port: number): readonly Endpoint[] | null {
  const service = (objects.list("services", "") as readonly Service[]).find(({ spec }) => spec.clusterIP === address);
  if (service !== undefined) return readyEndpoints(objects, service, port);
  const pods = (objects.list("pods", "") as readonly Pod[]).filter(({ status }) => status?.podIP === address);
  return pods.length > 0 || address.startsWith("10.") ? pods.map((pod) => ({ pod, port })) : null;
}

/**
 * Resolves a DNS name to endpoints, or returns null if it is outside the cluster. The name is `service`,
 * `service.namespace` or `host.service.namespace`, with or without `.svc`; or `host.service`.
 */
function endpointsNamed(objects: Objects, name: string, port: number, from: string): readonly Endpoint[] | null {
  const labels = name.replace(/\.svc$/, "").split(".");
  const hasNamespace = labels.length > 1 && objects.get("namespaces", "", labels.at(-1)!) !== null;
  const [namespace, serviceName = "", hostname, ...more] = (hasNamespace ? labels : [...labels, from]).reverse();
  const service = more.length > 0 ? null : (objects.get("services", namespace!, serviceName) as Service | null);
  if (service === null) return hasNamespace || labels.length === 1 || name.endsWith(".svc") ? [] : null;
  return readyEndpoints(objects, service, port).filter(
    ({ pod }) => hostname === undefined || (pod.spec as { readonly hostname?: string }).hostname === hostname,
  );
}

function readyEndpoints(objects: Objects, service: Service, port: number): readonly Endpoint[] {
  return selectedEndpoints(objects, service, port).filter(
    ({ pod }) => service.spec.publishNotReadyAddresses || (!isDeleting(pod) && isPodReady(pod)),
  );
}
