/**
 * The validation rules for environment variables and the downward API (kubernetes pkg/apis/core/validation:
 * ValidateEnv, validateObjectFieldSelector).
 */

import { quantityOf } from "../../cluster/objects.ts";
import { briefly, extended, object, rule, type Shape, withDefault } from "./shape.ts";
import {
  configKey,
  dnsLabel,
  downwardPath,
  flag,
  isQualified,
  needing,
  oneOf,
  quantity,
  sizeOf,
  statedIn,
  subdomain,
  text,
} from "./values.ts";

const IDENTITY = ["metadata.name", "metadata.namespace", "metadata.uid"];
const OF_VARIABLES = [
  "spec.nodeName",
  "spec.serviceAccountName",
  "status.hostIP",
  "status.hostIPs",
  "status.podIP",
  "status.podIPs",
];
const OF_FILES = ["metadata.labels", "metadata.annotations"];

function fieldReference(paths: readonly string[], ...examples: readonly string[]): Shape {
  const isExposed = (path: string) => {
    const [, of, key = ""] = /^metadata\.(labels|annotations)\['(.*)'\]$/.exec(path) ?? [];
    return of ? isQualified(of === "labels" ? key : key.toLowerCase()) : [...IDENTITY, ...paths].includes(path);
  };
  return needing(
    { fieldPath: "metadata.name" },
    {
      fieldPath: text("metadata.uid", rule("must be an exposed field", isExposed, ...examples)),
      apiVersion: withDefault(oneOf("v1"), "v1"),
    },
  );
}

export const fieldOfFile: Shape = fieldReference(OF_FILES, ...OF_FILES, "spec.nodeName");
const fieldOfVariable = fieldReference(
  // `spec.host` is an old name of `spec.nodeName`.
  [...OF_VARIABLES, "spec.host"],
  ...[...OF_VARIABLES, "metadata.labels", "status.phase", "spec.other", "metadata.name['a']"],
  ...OF_FILES.flatMap((path) => ["a", "A/b", "a b"].map((key) => `${path}['${key}']`)),
);

const isResource = (name: string) => /^(limits|requests)\.((cpu|memory|ephemeral-storage)$|hugepages-)/.test(name);

export const resourceReference: Shape = needing(
  { resource: "limits.cpu" },
  {
    resource: text(
      "requests.memory",
      rule("must be an exposed resource", isResource, "limits.hugepages-2Mi", "limits.gpu"),
    ),
    containerName: text("a"),
    divisor: extended(briefly(quantity)),
  },
  rule(
    "must divide by a unit of its resource",
    ({ resource, divisor = "1" }) =>
      quantityOf(divisor) === 0 || (resource.endsWith(".cpu") ? /^1m?$/ : /^1([kMGTPE]|[KMGTPE]i)?$/).test(divisor),
    ...["limits.cpu", "limits.memory", "requests.ephemeral-storage", "requests.hugepages-2Mi"].flatMap((resource) =>
      ["1m", "1Mi"].map((divisor) => ({ resource, divisor })),
    ),
  ),
);

const variableName = text(
  "A",
  rule("must be printable, without =", (name) => /^[ -<>-~]+$/.test(name), "1 a", "A=B"),
);
const keyReference = needing({ name: "a", key: "b" }, { name: subdomain, key: configKey, optional: flag });
const fromField = { fieldRef: fieldOfVariable.sample };

export const variable: Shape = needing(
  { name: "A" },
  {
    name: variableName,
    value: text("a"),
    valueFrom: object(
      {},
      {
        fieldRef: fieldOfVariable,
        resourceFieldRef: resourceReference,
        configMapKeyRef: keyReference,
        secretKeyRef: briefly(keyReference, { key: null }, { name: "A" }),
        fileKeyRef: needing(
          { volumeName: "data", path: "a", key: "A" },
          { volumeName: { ...dnsLabel, sample: "other" }, path: downwardPath, key: variableName },
        ),
      },
      rule("must have one source", (from) => sizeOf(from) === 1, { ...fromField, secretKeyRef: keyReference.sample }),
    ),
  },
  rule("must not have both a value and a source", ({ value, valueFrom }) => !value || valueFrom === undefined, {
    value: "a",
    valueFrom: fromField,
  }),
);

const named = needing({ name: "a.b" }, { name: subdomain });

export const variables: Shape = object(
  {},
  { configMapRef: named, secretRef: named, prefix: { ...briefly(variableName), sample: undefined } },
  rule(
    "must have one source",
    (from) => statedIn(from, ["configMapRef", "secretRef"]) === 1,
    { configMapRef: named.sample, secretRef: named.sample },
    ...["1 a", "A="].map((prefix) => ({ prefix, secretRef: named.sample })),
  ),
);
