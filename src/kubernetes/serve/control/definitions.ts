import * as Schema from "effect/Schema";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { CONTROL_API_GROUP } from "../changes.ts";
import { ClockSpec, FaultSpec } from "./schemas.ts";

const FREE = { type: "object", "x-kubernetes-preserve-unknown-fields": true } as const;

interface JsonSchema {
  readonly type?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly enum?: readonly unknown[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly minItems?: number;
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly required?: readonly string[];
  readonly items?: JsonSchema;
  readonly allOf?: readonly JsonSchema[];
  readonly anyOf?: unknown;
}

/** Reduces a JSON Schema to the structural subset that a CustomResourceDefinition allows. */
function structural({ allOf = [], ...own }: JsonSchema): object {
  const schema: JsonSchema = Object.assign({}, own, ...allOf);
  const { type, description, enum: values, minimum, maximum, minItems, properties, required, items } = schema;
  const told = { ...(description === undefined ? {} : { description }) };
  if (type === undefined || schema.anyOf !== undefined) return { ...told, ...FREE };
  const only = { type, ...told, default: schema.default, enum: values, minimum, maximum, minItems, required };
  return {
    ...Object.fromEntries(Object.entries(only).filter(([, value]) => value !== undefined)),
    ...(items === undefined ? {} : { items: structural(items) }),
    ...(properties === undefined
      ? {}
      : { properties: Object.fromEntries(Object.entries(properties).map(([key, one]) => [key, structural(one)])) }),
  };
}

function definition(
  kind: string,
  plural: string,
  spec: Schema.ConstraintDecoder<unknown>,
  description: string,
  columns: readonly (readonly [name: string, path: string])[],
): KubeObject {
  const status = {
    type: "object",
    properties: {
      phase: { type: "string" },
      message: { type: "string" },
      struck: { type: "array", items: { type: "string" } },
    },
  };
  const openAPIV3Schema = {
    type: "object",
    description,
    required: ["spec"],
    properties: { spec: structural(Schema.toJsonSchemaDocument(spec).schema as JsonSchema), status },
  };
  const version = {
    name: "v1",
    served: true,
    storage: true,
    schema: { openAPIV3Schema },
    subresources: { status: {} },
    additionalPrinterColumns: columns.map(([name, jsonPath]) => ({ name, type: "string", jsonPath })),
  };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${CONTROL_API_GROUP}` },
    spec: {
      group: CONTROL_API_GROUP,
      scope: "Cluster",
      names: { kind, plural, singular: kind.toLowerCase(), listKind: `${kind}List` },
      versions: [version],
    },
  } as KubeObject;
}

/** The definitions of the objects with which clients inject faults and control time. */
export function controlCrds(): readonly KubeObject[] {
  return [
    definition("Fault", "faults", FaultSpec, "A fault that lasts as long as this object exists.", [
      ["Phase", ".status.phase"],
      ["Targets", ".status.struck"],
      ["Message", ".status.message"],
    ]),
    definition("Clock", "clocks", ClockSpec, "How the cluster's time passes while this object is there.", [
      ["Phase", ".status.phase"],
      ["Message", ".status.message"],
    ]),
  ];
}

const MISSING = { "no-controllers": "controller-manager-1", "no-scheduler": "scheduler-1" };

/**
 * Returns Fault objects that stop the cluster's components, leaving little more than the API, as in envtest. Deleting
 * one of these Faults brings its component back.
 */
export function bareFaults(): readonly KubeObject[] {
  return Object.entries(MISSING).map(([name, target]) => {
    const spec = { simulated: { kind: "kill", target, downMs: 0 } };
    return { apiVersion: `${CONTROL_API_GROUP}/v1`, kind: "Fault", metadata: { name }, spec };
  });
}
