import type { KubeObject, Service } from "../../../models/machinery/kinds/index.ts";
import type { CheckFinding } from "./names.ts";
import { displayName, type ObjectName, objectNameOf } from "./names.ts";

/** A port of a Service to which an Ingress sends requests, by its name or number. */
export interface Backend {
  readonly service: string;
  readonly port: string | number;
}

interface Reference {
  readonly service?: { readonly name: string; readonly port?: { readonly name?: string; readonly number?: number } };
}

/** The parts of networking.k8s.io/v1 that decide where requests go. */
export interface Ingress extends KubeObject {
  readonly spec?: {
    readonly defaultBackend?: Reference;
    readonly rules?: readonly { readonly http?: { readonly paths?: readonly { readonly backend?: Reference }[] } }[];
  };
}

export function isIngress({ apiVersion, kind }: KubeObject): boolean {
  return kind === "Ingress" && apiVersion === "networking.k8s.io/v1";
}

/** The backends of all rules, and the default one. */
export function backendsOf({ spec = {} }: Ingress): readonly Backend[] {
  const paths = (spec.rules ?? []).flatMap(({ http }) => http?.paths ?? []);
  const found = new Map<string, Backend>();
  for (const reference of [...paths.map(({ backend }) => backend), spec.defaultBackend]) {
    if (reference?.service === undefined) continue;
    const { name, port } = reference.service;
    const backend = { service: name, port: port?.name ?? port?.number ?? 0 };
    found.set(`${backend.service}:${backend.port}`, backend);
  }
  return [...found.values()];
}

export function backendService({ metadata }: Ingress, name: string, services: readonly Service[]): Service | undefined {
  const { namespace = "default" } = metadata;
  return services.find((one) => one.metadata.name === name && one.metadata.namespace === namespace);
}

/** Finds the backends that do not exist. An ingress controller answers their requests with an error. */
export function ingressFindings(ingress: Ingress, services: readonly Service[]): readonly CheckFinding[] {
  return backendsOf(ingress).flatMap(({ service: name, port }) => {
    const service = backendService(ingress, name, services);
    if (service !== undefined && (service.spec.type === "ExternalName" || portOf(service, port) !== undefined))
      return [];
    const target =
      service === undefined
        ? `Service ${name}, which does not exist`
        : `port ${port} of Service ${name}, which has no such port`;
    return [{ ...objectNameOf(ingress), id: "no-backend", text: `sends requests to ${target}` }];
  });
}

export function portOf({ spec: { ports = [] } }: Service, wanted: Backend["port"]) {
  return ports.find(({ name, port }) => wanted === name || wanted === port);
}

/** The name of a Service or an Ingress in results, which leave out the kind of a Service. */
export function entryPointName(name: Omit<ObjectName, "kind"> & { readonly kind?: string }): string {
  return displayName({ kind: "Service", ...name });
}
