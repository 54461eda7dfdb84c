import type { KubeObject, Service } from "../../../models/machinery/kinds/index.ts";
import { displayName, objectNameOf } from "./names.ts";
import type { CheckFinding } from "./result.ts";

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

/** What is wrong with a backend, or null. An ingress controller answers its requests with an error. */
function flawOf({ metadata }: Ingress, { service: name, port }: Backend, services: readonly Service[]): string | null {
  const { namespace = "default" } = metadata;
  const service = services.find((one) => one.metadata.name === name && one.metadata.namespace === namespace);
  if (service === undefined) return `sends requests to Service ${name}, which does not exist`;
  if (service.spec.type === "ExternalName" || portOf(service, port) !== undefined) return null;
  return `sends requests to port ${port} of Service ${name}, which has no such port`;
}

export function ingressFindings(ingress: Ingress, services: readonly Service[]): readonly CheckFinding[] {
  const flaws = backendsOf(ingress).map((backend) => flawOf(ingress, backend, services));
  return flaws.filter((text) => text !== null).map((text) => ({ ...objectNameOf(ingress), id: "no-backend", text }));
}

export function portOf({ spec: { ports = [] } }: Service, wanted: Backend["port"]) {
  return ports.find(({ name, port }) => wanted === name || wanted === port);
}

/** How a Service or an Ingress is named in results: most are Services. */
export function entryPointName(front: {
  readonly kind?: string;
  readonly namespace: string;
  readonly name: string;
}): string {
  return displayName({ kind: "Service", ...front });
}
