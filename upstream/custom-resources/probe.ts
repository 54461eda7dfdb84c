import { isObject } from "../../models/kernel/index.ts";
/** Requests about custom resources, and the part of an answer that is compared. */

// biome-ignore lint/suspicious/noExplicitAny: bodies are written and read as they come
export type Loose = any;

export interface Probe {
  /** Unique. */
  readonly name: string;
  /** `GET`, `POST`, …, or the type of a patch: `merge`, `json`, `apply`. */
  readonly method: string;
  readonly path: string;
  readonly body?: unknown;
  /** Whether controllers of the server have to act before the next request. */
  readonly settles?: boolean;
  /** The part of the answer that is compared, if it is no failure. Left out: all of it. */
  readonly part?: (body: Loose) => unknown;
}

export const DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

export const object = (properties: object, more: object = {}) => ({ type: "object", properties, ...more });
export const list = (items: object, more: object = {}) => ({ type: "array", items, ...more });
export const STRING = { type: "string" };
export const INTEGER = { type: "integer" };
export const FREE = { type: "object", "x-kubernetes-preserve-unknown-fields": true };

export function version(name: string, schema: object, more: object = {}): object {
  return { name, served: true, storage: name === "v1", schema: { openAPIV3Schema: schema }, ...more };
}

/** The definition of `<kind>s.example.com`. */
export function definition(kind: string, versions: readonly object[], spec: Loose = {}, metadata: object = {}): object {
  const plural = `${kind.toLowerCase()}s`;
  const group = spec.group ?? "example.com";
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${group}`, ...metadata },
    spec: { group, scope: "Namespaced", versions, ...spec, names: { kind, plural, ...spec.names } },
  };
}

/** Fields that differ from server to server. */
const VOLATILE =
  /^(uid|resourceVersion|creationTimestamp|deletionTimestamp|lastTransitionTime|managedFields|continue)$/;

/** What is compared of an answer. Upstream finds errors and writes conditions in no fixed order. */
export function digestOf(probe: Probe, code: number, warning: string | undefined, body: Loose): unknown {
  const warnings =
    warning === undefined
      ? {}
      : {
          warnings: warning
            .split(/(?:^|, )299 - /)
            .slice(1)
            .sort(),
        };
  if (code >= 400) {
    const causes = body.details?.causes?.map(({ field, reason, message }: Loose) => `${field} ${reason} ${message}`);
    const why = code === 422 && causes !== undefined ? [...new Set(causes)].sort() : (body.message ?? body);
    return { code, why, ...warnings };
  }
  const stable = (key: string, value: Loose) => {
    if (VOLATILE.test(key)) return undefined;
    if (key === "conditions") return value.toSorted((one: Loose, two: Loose) => (one.type < two.type ? -1 : 1));
    return isObject(value)
      ? Object.fromEntries(Object.entries(value).sort(([one], [two]) => (one < two ? -1 : 1)))
      : value;
  };
  return JSON.parse(
    JSON.stringify({ code, body: probe.part === undefined ? body : probe.part(body), ...warnings }, stable),
  );
}
