/** The types that the expressions of policies and webhooks can name (apiserver admission/plugin/cel/compile.go). */
import type { Fields } from "../../../../../models/apiserver/admission/dynamic/expressions.ts";
import { type FieldType, type Struct, structNamed } from "../../../../../models/machinery/types/index.ts";
import {
  BOOL,
  BYTES,
  DOUBLE,
  DYN,
  INT,
  listOf,
  mapOf,
  STRING,
  structType,
  TIMESTAMP,
  type Type,
} from "../language/types.ts";
import { asResource, declare } from "../schema/declarations.ts";
import { propertyNamed } from "../schema/names.ts";

/**
 * Creates a struct type. `texts` lists the names of its string fields, separated by spaces; `others` holds its
 * remaining fields.
 */
function record(name: string, texts: string, others: Readonly<Record<string, Type>> = {}): Type {
  const fields = new Map([
    ...(texts.match(/\S+/g) ?? []).map((field) => [field, STRING] as const),
    ...Object.entries(others),
  ]);
  return structType(name, (field) => fields.get(field));
}

const TEXTS = listOf(STRING);
const KIND = record("kubernetes.GroupVersionKind", "group version kind");
const RESOURCE = record("kubernetes.GroupVersionResource", "group version resource");

export const REQUEST: Type = record(
  "kubernetes.AdmissionRequest",
  "subResource requestSubResource name namespace operation",
  {
    kind: KIND,
    resource: RESOURCE,
    requestKind: KIND,
    requestResource: RESOURCE,
    userInfo: record("kubernetes.UserInfo", "username uid", { groups: TEXTS, extra: mapOf(STRING, TEXTS) }),
    dryRun: BOOL,
    options: DYN,
  },
);

export const NAMESPACE: Type = record("kubernetes.Namespace", "", {
  metadata: record("kubernetes.NamespaceMetadata", "name generateName namespace UID resourceVersion", {
    labels: mapOf(STRING, STRING),
    annotations: mapOf(STRING, STRING),
    creationTimestamp: TIMESTAMP,
    deletionTimestamp: TIMESTAMP,
    deletionGracePeriodSeconds: INT,
    generation: INT,
    finalizers: TEXTS,
  }),
  spec: record("kubernetes.NamespaceSpec", "", { finalizers: TEXTS }),
  status: record("kubernetes.NamespaceStatus", "phase", {
    conditions: listOf(
      record("kubernetes.NamespaceCondition", "status type message reason", { lastTransitionTime: TIMESTAMP }),
    ),
  }),
});

export const JSON_PATCH: Type = record("JSONPatch", "op path from", { value: DYN });

/**
 * Returns the type of this name that mutating expressions can construct, or undefined. `Object`, `Object.spec` and so
 * on may have any fields (apiserver cel/mutation/typeresolver.go).
 */
export function patchTypeNamed(name: string): Type | undefined {
  if (name === JSON_PATCH.name) return JSON_PATCH;
  return name === "Object" || name.startsWith("Object.") ? structType(name, () => DYN) : undefined;
}

const BASIC: Readonly<Record<string, Type>> = {
  string: STRING,
  Duration: STRING,
  Time: TIMESTAMP,
  MicroTime: TIMESTAMP,
  bytes: BYTES,
  bool: BOOL,
  int32: INT,
  int64: INT,
  float64: DOUBLE,
};

function ofField(type: FieldType): Type {
  if (type.kind === "basic") return BASIC[type.name] ?? DYN;
  if (type.kind === "struct") return ofStruct(type.of);
  return type.kind === "list" ? listOf(ofField(type.of)) : mapOf(STRING, ofField(type.of));
}

function ofStruct({ name, fields }: Struct): Type {
  return structType(name, (field) => {
    const found = fields.get(propertyNamed(field));
    return found && ofField(found.type);
  });
}

/** Returns the CEL type of the objects of a Kubernetes kind, as the kind's OpenAPI schema declares it. */
export function typeOfKind(fields: Fields): Type {
  if ("struct" in fields) return ofStruct(fields.struct);
  const declared = declare(asResource(fields.schema), fields.kind);
  if (declared?.kind !== "struct") return DYN;
  const metadata = ofStruct(structNamed("meta.v1.ObjectMeta"));
  return structType(declared.name, (field) => (field === "metadata" ? metadata : declared.field!(field)));
}
