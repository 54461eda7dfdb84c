import type { EndpointSlice, KubeObject, LabelSelector, Service } from "../../../../../models/machinery/kinds/index.ts";
import { annotationOf } from "../../../../../models/machinery/meta.ts";
import { DEFAULT_INGRESS_CLASS_ANNOTATION } from "../../../../../models/machinery/well-known.ts";
import type { Age, Cell } from "./table.ts";
import { labelsText, selectorText, truncatedList } from "./text.ts";

interface LoadBalancer {
  readonly ingress?: readonly { readonly ip?: string; readonly hostname?: string }[];
}

function addressesOf(balancer: LoadBalancer | undefined): string {
  const all = (balancer?.ingress ?? []).map(({ ip, hostname }) => ip || hostname || "");
  return [...new Set(all)].filter(Boolean).toSorted().join(",");
}

export function serviceCells(service: Service, age: Age): readonly Cell[] {
  const { metadata, spec } = service;
  const ports = (spec.ports ?? []).map(
    ({ port, nodePort, protocol = "TCP" }) => `${port}${nodePort ? `:${nodePort}` : ""}/${protocol}`,
  );
  return [
    metadata.name,
    spec.type ?? "",
    spec.clusterIPs?.[0] ?? "<none>",
    externalAddress(service),
    ports.join(",") || "<none>",
    age(metadata.creationTimestamp),
    labelsText(spec.selector),
  ];
}

function externalAddress({ spec, status }: Service): string {
  const own = spec.externalIPs ?? [];
  switch (spec.type) {
    case "ClusterIP":
    case "NodePort":
      return own.join(",") || "<none>";
    case "LoadBalancer": {
      const given = addressesOf(status?.loadBalancer as LoadBalancer | undefined);
      return [given, ...own].filter(Boolean).join(",") || "<pending>";
    }
    case "ExternalName":
      return spec.externalName ?? "";
    default:
      return "<unknown>";
  }
}

export function endpointSliceCells(slice: EndpointSlice, age: Age): readonly Cell[] {
  const ports = (slice.ports ?? []).map(({ port, name }) => String(port ?? name ?? "*"));
  const addresses = (slice.endpoints ?? []).flatMap((endpoint) => endpoint.addresses);
  return [
    slice.metadata.name,
    slice.addressType,
    truncatedList(ports, 3) || "<unset>",
    truncatedList(addresses, 3) || "<unset>",
    age(slice.metadata.creationTimestamp),
  ];
}

interface Endpoints extends KubeObject {
  readonly subsets?: readonly {
    readonly addresses?: readonly { readonly ip: string }[];
    readonly ports?: readonly { readonly port: number }[];
  }[];
}

export function endpointsCells({ metadata, subsets = [] }: Endpoints, age: Age): readonly Cell[] {
  const all = subsets.flatMap(({ addresses = [], ports = [] }) =>
    ports.length === 0
      ? addresses.map(({ ip }) => ip)
      : ports.flatMap(({ port }) =>
          addresses.map(({ ip }) => (ip.includes(":") ? `[${ip}]:${port}` : `${ip}:${port}`)),
        ),
  );
  return [metadata.name, subsets.length === 0 ? "<none>" : truncatedList(all, 3), age(metadata.creationTimestamp)];
}

interface Ingress extends KubeObject {
  readonly spec?: {
    readonly ingressClassName?: string;
    readonly rules?: readonly { readonly host?: string }[];
    readonly tls?: readonly object[];
  };
  readonly status?: { readonly loadBalancer?: LoadBalancer };
}

export function ingressCells({ metadata, spec = {}, status }: Ingress, age: Age): readonly Cell[] {
  const rules = spec.rules ?? [];
  const hosts = rules.map(({ host = "" }) => host).filter(Boolean);
  const more = hosts.slice(0, 3).length === 3 && rules.length > 3 ? ` + ${rules.length - 3} more...` : "";
  return [
    metadata.name,
    spec.ingressClassName ?? "<none>",
    hosts.length === 0 ? "*" : `${hosts.slice(0, 3).join(",")}${more}`,
    addressesOf(status?.loadBalancer),
    (spec.tls ?? []).length > 0 ? "80, 443" : "80",
    age(metadata.creationTimestamp),
  ];
}

interface IngressClass extends KubeObject {
  readonly spec?: {
    readonly controller?: string;
    readonly parameters?: { readonly apiGroup?: string; readonly kind: string; readonly name: string };
  };
}

export function ingressClassCells(ingressClass: IngressClass, age: Age): readonly Cell[] {
  const { metadata, spec = {} } = ingressClass;
  const { parameters } = spec;
  const isDefault = annotationOf(ingressClass, DEFAULT_INGRESS_CLASS_ANNOTATION) === "true";
  const group = parameters?.apiGroup === undefined ? "" : `.${parameters.apiGroup}`;
  return [
    `${metadata.name}${isDefault ? " (default)" : ""}`,
    spec.controller ?? "",
    parameters === undefined ? "<none>" : `${parameters.kind}${group}/${parameters.name}`,
    age(metadata.creationTimestamp),
  ];
}

interface NetworkPolicy extends KubeObject {
  readonly spec?: { readonly podSelector?: LabelSelector };
}

export function networkPolicyCells({ metadata, spec }: NetworkPolicy, age: Age): readonly Cell[] {
  return [metadata.name, selectorText(spec?.podSelector) || "<none>", age(metadata.creationTimestamp)];
}

interface IpAddress extends KubeObject {
  readonly spec?: {
    readonly parentRef?: {
      readonly group?: string;
      readonly resource?: string;
      readonly namespace?: string;
      readonly name?: string;
    };
  };
}

/**
 * Returns the table cells of an IPAddress. As in Kubernetes, there is one more cell (the age) than there are columns.
 */
export function ipAddressCells({ metadata, spec }: IpAddress, age: Age): readonly Cell[] {
  const { group, resource = "", namespace, name } = spec?.parentRef ?? {};
  const parts = [`${resource}${group ? `.${group}` : ""}`.toLowerCase(), ...(namespace ? [namespace] : []), name];
  return [metadata.name, spec?.parentRef === undefined ? "<none>" : parts.join("/"), age(metadata.creationTimestamp)];
}

interface ServiceCidr extends KubeObject {
  readonly spec?: { readonly cidrs?: readonly string[] };
}

export function serviceCidrCells({ metadata, spec }: ServiceCidr, age: Age): readonly Cell[] {
  return [metadata.name, (spec?.cidrs ?? []).join(","), age(metadata.creationTimestamp)];
}
