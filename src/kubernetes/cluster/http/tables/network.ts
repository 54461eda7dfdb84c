import type {
  EndpointSlice,
  Endpoints,
  KubeObject,
  LabelSelector,
  Service,
} from "../../../../../models/machinery/kinds/index.ts";
import type { Age } from "./table.ts";
import { labelsText, selectorText, truncatedList } from "./text.ts";

interface LoadBalancer {
  readonly ingress?: readonly { readonly ip?: string; readonly hostname?: string }[];
}

interface Ingress extends KubeObject {
  readonly spec?: {
    readonly ingressClassName?: string;
    readonly rules?: readonly { readonly host?: string }[];
    readonly tls?: readonly object[];
  };
  readonly status?: { readonly loadBalancer?: LoadBalancer };
}

interface IngressClass extends KubeObject {
  readonly spec?: {
    readonly controller?: string;
    readonly parameters?: { readonly apiGroup?: string; readonly kind: string; readonly name: string };
  };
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

export const NETWORK_CELLS = {
  Service(service: Service) {
    const { type, clusterIPs, ports, selector } = service.spec;
    const all = (ports ?? []).map(
      ({ port, nodePort, protocol = "TCP" }) => `${port}${nodePort ? `:${nodePort}` : ""}/${protocol}`,
    );
    const clusterIP = clusterIPs?.[0] ?? "<none>";
    return [type ?? "", clusterIP, externalAddress(service), all.join(",") || "<none>", labelsText(selector)];
  },
  EndpointSlice(slice: EndpointSlice) {
    const ports = (slice.ports ?? []).map(({ port, name }) => String(port ?? name ?? "*"));
    const addresses = (slice.endpoints ?? []).flatMap((endpoint) => endpoint.addresses);
    return [slice.addressType, truncatedList(ports, 3) || "<unset>", truncatedList(addresses, 3) || "<unset>"];
  },
  Endpoints({ subsets = [] }: Endpoints) {
    const all = subsets.flatMap(({ addresses = [], ports }) =>
      ports?.length
        ? ports.flatMap(({ port }) => addresses.map(({ ip }) => `${ip.includes(":") ? `[${ip}]` : ip}:${port}`))
        : addresses.map(({ ip }) => ip),
    );
    return [subsets.length === 0 ? "<none>" : truncatedList(all, 3)];
  },
  Ingress({ spec = {}, status }: Ingress) {
    const rules = spec.rules ?? [];
    const hosts = rules.map(({ host = "" }) => host).filter(Boolean);
    const more = hosts.length >= 3 && rules.length > 3 ? ` + ${rules.length - 3} more...` : "";
    return [
      spec.ingressClassName ?? "<none>",
      hosts.length === 0 ? "*" : `${hosts.slice(0, 3).join(",")}${more}`,
      addressesOf(status?.loadBalancer),
      (spec.tls ?? []).length > 0 ? "80, 443" : "80",
    ];
  },
  IngressClass({ spec: { controller, parameters } = {} }: IngressClass) {
    const group = parameters?.apiGroup === undefined ? "" : `.${parameters.apiGroup}`;
    return [controller ?? "", parameters === undefined ? "<none>" : `${parameters.kind}${group}/${parameters.name}`];
  },
  NetworkPolicy: ({ spec }: { readonly spec?: { readonly podSelector?: LabelSelector } }) => [
    selectorText(spec?.podSelector) || "<none>",
  ],
  // As in Kubernetes, there is one more cell (the age) than there are columns.
  IPAddress({ metadata, spec }: IpAddress, age: Age) {
    const { group, resource = "", namespace, name } = spec?.parentRef ?? {};
    const parts = [`${resource}${group ? `.${group}` : ""}`.toLowerCase(), ...(namespace ? [namespace] : []), name];
    return [spec?.parentRef === undefined ? "<none>" : parts.join("/"), age(metadata.creationTimestamp)];
  },
  ServiceCIDR: ({ spec }: { readonly spec?: { readonly cidrs?: readonly string[] } }) => [
    (spec?.cidrs ?? []).join(","),
  ],
};

function addressesOf(balancer: LoadBalancer | undefined): string {
  const all = (balancer?.ingress ?? []).map(({ ip, hostname }) => ip || hostname || "");
  return [...new Set(all)].filter(Boolean).toSorted().join(",");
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
