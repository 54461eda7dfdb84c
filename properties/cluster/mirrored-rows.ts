/** The addresses that the EndpointSlice mirroring controller must copy from an Endpoints object. */
import type { EndpointSlice, EndpointSubset, Endpoints, Service } from "../../models/machinery/kinds/index.ts";
import { LEADER_ANNOTATION, SKIP_MIRROR_LABEL, SLICE_MANAGED_BY_LABEL } from "../../models/machinery/well-known.ts";
import { rowsOfEndpoints } from "./address-rows.ts";
import { same } from "./objects.ts";
import type { View } from "./view.ts";

export const MIRRORING_MANAGER = "endpointslicemirroring-controller.k8s.io";

export function isMirrored({ metadata }: EndpointSlice): boolean {
  return metadata.labels?.[SLICE_MANAGED_BY_LABEL] === MIRRORING_MANAGER;
}

/** Whether Endpoints opt out of mirroring, or serve as a leader election lock. */
export function optsOut({ metadata: { labels, annotations } }: Endpoints): boolean {
  return labels?.[SKIP_MIRROR_LABEL] === "true" || annotations?.[LEADER_ANNOTATION] !== undefined;
}

/**
 * Returns the Endpoints of a service if the mirroring controller must copy them into EndpointSlices, and otherwise
 * undefined.
 */
export function sourceOf(view: View, key: string): Endpoints | undefined {
  const service = view.get<Service>("services", key);
  const endpoints = view.get<Endpoints>("endpoints", key);
  if (service === undefined || service.spec.selector !== undefined) return undefined;
  return endpoints === undefined || optsOut(endpoints) ? undefined : endpoints;
}

/**
 * Returns the address rows that the mirrored slices must have. Addresses without ports get no rows of their own if some
 * port has exactly the same addresses, because both then form one subset (RepackSubsets).
 */
export function wantedRows(source: Endpoints): readonly string[] {
  const { subsets = [] } = source;
  const rowsIn = (some: readonly EndpointSubset[]) => distinctRows({ ...source, subsets: some });
  const portless = rowsIn(subsets.filter(({ ports = [] }) => ports.length === 0));
  const addressesOf = (port: object) =>
    rowsIn(subsets.filter(({ ports }) => ports?.some((one) => same(one, port))).map((one) => ({ ...one, ports: [] })));
  const isMerged =
    portless.length > 0 && subsets.some(({ ports }) => ports?.some((port) => same(addressesOf(port), portless)));
  return distinctRows(source).filter((row) => !isMerged || !portless.includes(row));
}

/** Returns the sorted rows of Endpoints. An address that is listed both as ready and as not ready is not ready. */
function distinctRows(endpoints: Endpoints): readonly string[] {
  const rows = new Set(rowsOfEndpoints(endpoints));
  return [...rows].filter((row) => !row.endsWith(" ready") || !rows.has(row.replace(/ready$/, "unready"))).sort();
}
