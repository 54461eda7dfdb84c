import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import type { ValidationError } from "../../engine/harness/suite/schema.ts";

export type Path = ValidationError["path"];

/** A part of a scenario that people may want to edit on its own. */
export interface EditablePart {
  readonly title: string;
  readonly path: Path;
  readonly value: unknown;
}

const SETTINGS = ["system", "network", "disk", "clock", "phases", "schedule"] as const;

/**
 * Returns the parts of a scenario that the reader can edit separately on the page: each Kubernetes manifest, followed
 * by the scenario's settings.
 */
export function editablePartsOf(scenario: Scenario): readonly EditablePart[] {
  const { system, workload } = scenario;
  const holders = [
    { path: ["system"] as Path, holder: system },
    ...workload.map((operation, i) => ({ path: ["workload", i] as Path, holder: operation as unknown })),
  ];
  const manifests = holders.flatMap(({ path, holder }) => {
    const objects = (holder as { readonly objects?: unknown } | null)?.objects;
    return Array.isArray(objects) ? objects.map((value, i) => partOf(value, [...path, "objects", i])) : [];
  });
  return [...manifests, ...SETTINGS.map((name) => ({ title: name, path: [name], value: scenario[name] }))];
}

function partOf(value: unknown, path: Path): EditablePart {
  return { title: manifestLabel(value) ?? path.join(" "), path, value };
}

/**
 * Returns the label of a Kubernetes object, such as `Deployment default/web`, or null if the value is not a Kubernetes
 * object.
 */
export function manifestLabel(value: unknown): string | null {
  const { kind, metadata } = (value ?? {}) as {
    readonly kind?: unknown;
    readonly metadata?: { readonly name?: string; readonly namespace?: string };
  };
  if (typeof kind !== "string" || metadata?.name === undefined) return null;
  return `${kind} ${metadata.namespace === undefined ? "" : `${metadata.namespace}/`}${metadata.name}`;
}

/** Returns a copy of the scenario with the value at `path` replaced. */
export function withPart(scenario: Scenario, path: Path, value: unknown): Scenario {
  const replaced = (holder: unknown, [key, ...rest]: Path): unknown => {
    if (key === undefined) return value;
    if (Array.isArray(holder)) return holder.map((item, i) => (i === key ? replaced(item, rest) : item));
    const fields = holder as Readonly<Record<string, unknown>>;
    return { ...fields, [key]: replaced(fields[key], rest) };
  };
  return replaced(scenario, path) as Scenario;
}
