/** Computes the subsets of an Endpoints object (kubernetes pkg/controller/endpoint; pkg/api/v1/endpoints/util.go). */
import { canonicalJson } from "../../kernel/equality.ts";
import type { EndpointAddress, EndpointSubset, Pod, Service } from "../../machinery/kinds/index.ts";
import { isDeleting } from "../../machinery/meta.ts";
import { type EndpointPorts, endpointOf, hasEndpoint, portsOf } from "../endpointslice/endpoints.ts";

/** An endpoint address with one of its ports. `port` is null if the Service is headless and has no ports. */
export interface Target {
  readonly address: EndpointAddress;
  readonly isReady: boolean;
  readonly port: EndpointPorts[number] | null;
}

/**
 * Returns the address and port pairs that a pod contributes to a Service's Endpoints. Unlike in an EndpointSlice, a
 * terminating pod is omitted, unless the Service sets publishNotReadyAddresses.
 */
export function targetsOfPod(service: Service, pod: Pod): readonly Target[] {
  const { publishNotReadyAddresses = false, clusterIP, ports = [] } = service.spec;
  if (!hasEndpoint(pod) || (isDeleting(pod) && !publishNotReadyAddresses)) return [];
  const { addresses, conditions, hints: _, ...rest } = endpointOf(pod, null, service);
  const target = { address: { ip: addresses[0]!, ...rest }, isReady: conditions?.ready === true };
  if (ports.length === 0) return clusterIP === "None" ? [{ ...target, port: null }] : [];
  return portsOf(service, pod).map(({ name, ...port }) => ({ ...target, port: name ? { name, ...port } : port }));
}

export function targetsOfSubsets(subsets: readonly EndpointSubset[] = []): readonly Target[] {
  return subsets.flatMap(({ addresses = [], notReadyAddresses = [], ports = [] }) =>
    (ports.length === 0 ? [null] : ports).flatMap((port) => [
      ...addresses.map((address) => ({ address, isReady: true, port })),
      ...notReadyAddresses.map((address) => ({ address, isReady: false, port })),
    ]),
  );
}

/** Groups the items by key, and returns the groups sorted by key. */
export function grouped<T>(items: readonly T[], keyOf: (item: T) => unknown): readonly (readonly T[])[] {
  const groups = Map.groupBy(items, (item) => canonicalJson(keyOf(item)));
  return [...groups.keys()].sort().map((key) => groups.get(key)!);
}

/**
 * Packs addresses and ports into subsets, so that ports with the same addresses share a subset. The result is
 * canonical: equal sets of targets give equal subsets (RepackSubsets).
 */
export function packed(targets: readonly Target[]): readonly EndpointSubset[] {
  const ofPorts = grouped(targets, ({ port }) => port).map((ofPort) => ({
    port: ofPort[0]!.port,
    // An address that is listed both as ready and as not ready is not ready.
    members: grouped(ofPort, ({ address }) => [address.ip, address.targetRef?.uid ?? ""]).map((same) => ({
      address: same[0]!.address,
      isReady: same.every(({ isReady }) => isReady),
    })),
  }));
  return grouped(ofPorts, ({ members }) => members).map((same) => {
    const { members } = same[0]!;
    const addresses = members.filter(({ isReady }) => isReady).map(({ address }) => address);
    const notReadyAddresses = members.filter(({ isReady }) => !isReady).map(({ address }) => address);
    const ports = same.flatMap(({ port }) => port ?? []);
    return {
      ...(addresses.length === 0 ? {} : { addresses }),
      ...(notReadyAddresses.length === 0 ? {} : { notReadyAddresses }),
      ...(ports.length === 0 ? {} : { ports }),
    };
  });
}
