/** Endpoints and EndpointSlices may group their addresses in any way, so they are compared as rows of address and port. */

import type { EndpointAddress, EndpointSlice, Endpoints } from "../../models/machinery/kinds/index.ts";
import { SERVICE_NAME_LABEL } from "../../models/machinery/well-known.ts";
import type { Fields } from "./objects.ts";

/**
 * Flattens one endpoint address into texts (rows) that can be compared regardless of grouping: one for each port, or a
 * single one without a port if there are no ports.
 */
export function rowsOf(address: EndpointAddress, isReady: boolean, ports: readonly object[]): readonly string[] {
  const { ip, hostname, nodeName, targetRef: ref } = address;
  const details = [hostname, nodeName, ref && `${ref.kind} ${ref.namespace}/${ref.name} ${ref.uid}`];
  return (ports.length === 0 ? [null] : ports).map((port) =>
    [ip, port && portText(port as Fields), ...details, isReady ? "ready" : "unready"].filter(Boolean).join(" "),
  );
}

function portText({ name, port, protocol = "TCP", appProtocol }: Fields): string {
  return [name, port, protocol, appProtocol].filter(Boolean).join("/");
}

export function rowsOfEndpoints({ subsets = [] }: Endpoints): readonly string[] {
  return subsets.flatMap(({ addresses = [], notReadyAddresses = [], ports = [] }) => [
    ...addresses.flatMap((address) => rowsOf(address, true, ports)),
    ...notReadyAddresses.flatMap((address) => rowsOf(address, false, ports)),
  ]);
}

export function rowsOfSlice({ endpoints, ports }: EndpointSlice): readonly string[] {
  return (endpoints ?? []).flatMap(({ addresses: [ip = ""], conditions, ...rest }) =>
    rowsOf({ ip, ...rest }, conditions?.ready ?? true, ports ?? []),
  );
}

/**
 * Compares two lists of endpoint rows, each row a text for one address and port. Describes a surplus or missing row, as
 * in "lacks …", or returns null if the actual rows are exactly the wanted ones, each once.
 */
export function wrongRow(actual: readonly string[], wanted: readonly string[]): string | null {
  const surplus = actual.find((row, at) => !wanted.includes(row) || actual.indexOf(row) !== at);
  if (surplus !== undefined) return `has the surplus address "${surplus}"`;
  const missing = wanted.find((row) => !actual.includes(row));
  return missing === undefined ? null : `lacks the address "${missing}"`;
}

/** Returns the service of a slice as `namespace/name`, or an empty string if it has none. */
export function serviceOfSlice(slice: EndpointSlice | null): string {
  const name = slice?.metadata.labels?.[SERVICE_NAME_LABEL] ?? "";
  return name === "" ? "" : `${slice?.metadata.namespace ?? ""}/${name}`;
}
