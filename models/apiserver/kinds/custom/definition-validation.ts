/** Checks a CustomResourceDefinition (apiextensions-apiserver apis/apiextensions/validation/validation.go). */
import { utf8Length } from "../../../machinery/base64.ts";
import { isConditionTrue } from "../../../machinery/conditions.ts";
import { deepEqual } from "../../../machinery/equality.ts";
import { validateChoice } from "../common.ts";
import { duplicate, type Errors, forbidden, IMMUTABLE, invalid, required, tooMany } from "../fields.ts";
import { dnsSubdomain } from "../names.ts";
import { Place } from "../place.ts";
import { isValidCaBundle, validateClientConfig, validateReviewVersions } from "./client-config.ts";
import type { SchemaLibraries } from "./libraries.ts";
import { validateLabel, validateNames } from "./name-checks.ts";
import { APPROVAL_ANNOTATION, approvalOf } from "./names.ts";
import { type DefinedVersion, type Definition, type ScalePaths, type Schema, schemaOfField } from "./schema.ts";
import { validateSchema } from "./schema-validation.ts";

export function validateDefinition(definition: Definition, libraries: SchemaLibraries, errors: Errors): void {
  const { metadata, spec } = definition;
  const { group = "", versions = [] } = spec;
  const names: Partial<typeof spec.names> = spec.names ?? {};
  if (metadata.name !== "" && metadata.name !== `${names.plural ?? ""}.${group}`)
    errors.push(invalid("metadata.name", metadata.name, `must be spec.names.plural+"."+spec.group`));
  const problems = dnsSubdomain(group);
  if (group === "") errors.push(required("spec.group"));
  else if (problems.length > 0) errors.push(invalid("spec.group", group, problems.join(",")));
  else if (!group.includes(".")) errors.push(invalid("spec.group", group, "should be a domain with at least one dot"));
  validateChoice(spec.scope, ["Cluster", "Namespaced"], "spec.scope", errors);
  const shared = sharedParts(versions);
  validateVersions(versions, shared, libraries, errors);
  for (const name of ["plural", "singular", "kind", "listKind"] as const)
    if (!names[name]) errors.push(required(`spec.names.${name}`));
  validateNames(names, "spec.names", errors);
  const hasStatus = versions.some(({ subresources }) => subresources?.status !== undefined);
  validateParts(shared, "spec", "validation", hasStatus, libraries, errors);
  validateConversion(definition, errors);
  validateStoredVersions(definition, errors);
  validateApproval(definition, errors);
  const instead =
    "cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead";
  if (spec.preserveUnknownFields === true) errors.push(invalid("spec.preserveUnknownFields", true, instead));
}

// ---- Versions

const PARTS = ["schema", "subresources", "additionalPrinterColumns", "selectableFields"] as const;
type Parts = Pick<DefinedVersion, (typeof PARTS)[number]>;

/**
 * Returns the per-version fields that are identical in all versions of a definition. They are validated once, and their
 * errors are reported directly under `spec` (v1/conversion.go).
 */
function sharedParts([first, ...others]: readonly DefinedVersion[]): Parts {
  const isShared = (part: keyof Parts) =>
    first?.[part] !== undefined && others.every((one) => deepEqual(one[part], first[part]));
  return Object.fromEntries(PARTS.filter(isShared).map((part) => [part, first![part]]));
}

function validateVersions(
  versions: readonly DefinedVersion[],
  shared: Parts,
  libraries: SchemaLibraries,
  errors: Errors,
): void {
  versions.forEach(({ schema }, i) => {
    if (schema?.openAPIV3Schema === undefined) errors.push(required(`spec.versions[${i}].schema.openAPIV3Schema`));
  });
  versions.forEach((version, i) => {
    const path = `spec.versions[${i}]`;
    validateLabel(version.name ?? "", `${path}.name`, errors);
    for (const error of deprecationErrors(version))
      errors.push(invalid(`${path}.deprecationWarning`, version.deprecationWarning, error));
    const own = Object.fromEntries(PARTS.filter((part) => !(part in shared)).map((part) => [part, version[part]]));
    validateParts(own, path, "schema", version.subresources?.status !== undefined, libraries, errors);
  });
  const shown = versions.map(({ name, served, storage }) => ({ name, served, storage }));
  if (new Set(versions.map(({ name }) => name)).size !== versions.length)
    errors.push(invalid("spec.versions", shown, "must contain unique version names"));
  if (versions.filter(({ storage }) => storage).length !== 1)
    errors.push(invalid("spec.versions", shown, "must have exactly one version marked as storage version"));
  if (versions[0]?.name) validateLabel(versions[0].name, "spec.version", errors);
}

function deprecationErrors({ deprecated, deprecationWarning: text }: DefinedVersion): readonly string[] {
  if (text === undefined) return [];
  if (deprecated !== true) return ["can only be set for deprecated versions"];
  if (text === "") return ["must not be an empty string"];
  const errors = utf8Length(text) > 256 ? ["must be <= 256 characters long"] : [];
  const at = text.search(/[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/u);
  const where = `non-printable character found at index ${utf8Length(text.slice(0, at))}`;
  return at < 0 ? errors : [...errors, `must only contain printable UTF-8 characters; ${where}`];
}

function validateParts(
  parts: Parts,
  path: string,
  schemaField: "schema" | "validation",
  hasStatus: boolean,
  libraries: SchemaLibraries,
  errors: Errors,
): void {
  const { subresources, additionalPrinterColumns = [], selectableFields = [] } = parts;
  const schema = parts.schema?.openAPIV3Schema;
  if (schema !== undefined)
    validateSchema(schema, `${path}.${schemaField}.openAPIV3Schema`, hasStatus, libraries, errors);
  if (subresources?.scale !== undefined) validateScale(subresources.scale, `${path}.subresources.scale`, errors);
  additionalPrinterColumns.forEach(
    (column, i) => void validateColumn(column, `${path}.additionalPrinterColumns[${i}]`, errors),
  );
  if (selectableFields.length === 0) return;
  // As upstream, versions must have both their schemas and their selectable fields alike, or neither.
  const condition = schemaField === "schema" ? "`version.schema.openAPIV3Schema` is not" : "validations.schema is";
  if (schema === undefined)
    errors.push(invalid(`${path}.selectableFields`, "", `may only be set when ${condition} included`));
  else validateSelectable(selectableFields, schema, `${path}.selectableFields`, errors);
}

const NO_DOT = "must be a simple json path starting with .";

function validateScale(scale: ScalePaths, path: string, errors: Errors): void {
  const parents = {
    specReplicasPath: [".spec"],
    statusReplicasPath: [".status"],
    labelSelectorPath: [".spec", ".status"],
  };
  for (const [name, under] of Object.entries(parents)) {
    const field = `${path}.${name}`;
    const value = scale[name as keyof ScalePaths];
    if (!value) {
      if (under.length === 1) errors.push(required(field));
    } else if (!value.startsWith(".")) errors.push(invalid(field, value, NO_DOT));
    else if (!under.some((parent) => value.startsWith(`${parent}.`)))
      errors.push(
        invalid(field, value, `should be a json path under ${under.length > 1 ? "either " : ""}${under.join(" or ")}`),
      );
  }
}

const COLUMN_TYPES = ["boolean", "date", "integer", "number", "string"];
const COLUMN_FORMATS = ["byte", "date", "date-time", "double", "float", "int32", "int64", "password"];

function validateColumn(
  column: NonNullable<Parts["additionalPrinterColumns"]>[number],
  path: string,
  errors: Errors,
): void {
  const { name, type, format, jsonPath } = column;
  if (!name) errors.push(required(`${path}.name`));
  if (!type) errors.push(required(`${path}.type`, `must be one of ${COLUMN_TYPES}`));
  else if (!COLUMN_TYPES.includes(type)) errors.push(invalid(`${path}.type`, type, `must be one of ${COLUMN_TYPES}`));
  if (format && !COLUMN_FORMATS.includes(format))
    errors.push(invalid(`${path}.format`, format, `must be one of ${COLUMN_FORMATS}`));
  if (!jsonPath) errors.push(required(`${path}.JSONPath`));
  else if (!jsonPath.startsWith(".")) errors.push(invalid(`${path}.JSONPath`, jsonPath, NO_DOT));
}

const SELECTABLE_MAX = 8;

function validateSelectable(
  fields: NonNullable<Parts["selectableFields"]>,
  schema: Schema,
  path: string,
  errors: Errors,
): void {
  const seen = new Set<string>();
  for (const [i, { jsonPath = "" }] of fields.entries()) {
    const field = `${path}[${i}].jsonPath`;
    const found = schemaAt(schema, jsonPath);
    if (jsonPath === "" || typeof found === "string") {
      errors.push(jsonPath === "" ? required(field) : invalid(field, jsonPath, `is an invalid path: ${found}`));
      continue;
    }
    if (jsonPath.split(".")[1] === "metadata")
      errors.push(invalid(field, jsonPath, "must not point to fields in metadata"));
    const scalar =
      "must point to a field of type string, boolean or integer. Enum string fields and strings with formats are allowed.";
    if (!["string", "boolean", "integer"].includes(found.type ?? "")) errors.push(invalid(field, jsonPath, scalar));
    if (seen.has(jsonPath)) errors.push(duplicate(field, jsonPath));
    seen.add(jsonPath);
  }
  if (seen.size > SELECTABLE_MAX) errors.push(tooMany(path, seen.size, SELECTABLE_MAX));
}

/**
 * Returns the schema at a dotted field path, or an error message if there is none (apiserver/schema/cel,
 * ValidFieldPath).
 */
function schemaAt(root: Schema, path: string): Schema | string {
  const tokens = path.match(/[.[\]]|[^.[\]]+/g) ?? [];
  let schema: Schema | undefined = root;
  for (let i = 0; i < tokens.length; i += 2) {
    if (tokens[i] !== ".")
      return tokens[i] === "[" ? "array notation is not allowed" : `expected [ or . but got: ${tokens[i]}`;
    if (i + 1 === tokens.length) return "unexpected end of JSON path";
    schema = schemaOfField(schema, tokens[i + 1]!);
    if (schema === undefined) return "does not refer to a valid field";
  }
  return schema;
}

// ---- Conversion

const CLIENT = "spec.conversion.webhookClientConfig";
const REVIEWS = "spec.conversion.conversionReviewVersions";

function validateConversion({ spec }: Definition, errors: Errors): void {
  const { strategy, webhook = {} } = spec.conversion ?? { strategy: "None" };
  const { clientConfig, conversionReviewVersions: versions = [] } = webhook;
  if (strategy !== "None" && spec.preserveUnknownFields === true)
    errors.push(invalid("spec.conversion.strategy", strategy, "must be None if spec.preserveUnknownFields is true"));
  validateChoice(strategy, ["None", "Webhook"], "spec.conversion.strategy", errors);
  if (strategy !== "Webhook") {
    const detail = "should not be set when strategy is not set to Webhook";
    if (clientConfig !== undefined) errors.push(forbidden(CLIENT, detail));
    if (versions.length > 0) errors.push(forbidden(REVIEWS, detail));
    return;
  }
  if (clientConfig === undefined) errors.push(required(CLIENT, "required when strategy is set to Webhook"));
  else validateClientConfig(new Place(clientConfig, CLIENT, errors));
  validateReviewVersions(new Place(versions, REVIEWS, errors));
}

// ---- Status and updates

function validateStoredVersions({ spec, status }: Definition, errors: Errors): void {
  const stored = status?.storedVersions ?? [];
  const versions = spec.versions ?? [];
  const field = "status.storedVersions";
  if (stored.length === 0) return void errors.push(invalid(field, null, "must have at least one stored version"));
  for (const { name = "", storage } of versions)
    if (storage === true && !stored.includes(name))
      errors.push(invalid(field, stored, `must have the storage version ${name}`));
  stored.forEach((name, i) => {
    const detail = `missing from spec.versions; ${name} was previously a storage version, and must remain in spec.versions until a storage migration ensures no data remains persisted in ${name} and removes ${name} from status.storedVersions`;
    if (!versions.some((version) => (version.name ?? "") === name))
      errors.push(invalid(`${field}[${i}]`, name, detail));
  });
}

function validateApproval(definition: Definition, errors: Errors): void {
  const { reason, message = "" } = approvalOf(definition) ?? {};
  const field = `metadata.annotations[${APPROVAL_ANNOTATION}]`;
  if (reason === "MissingAnnotation") errors.push(required(field, message));
  if (reason === "InvalidAnnotation")
    errors.push(invalid(field, definition.metadata.annotations?.[APPROVAL_ANNOTATION], message));
}

/**
 * Checks that an update leaves the immutable fields of a CustomResourceDefinition unchanged. The scope and the kind
 * become immutable once the definition is established, because stored objects depend on them.
 */
export function validateDefinitionChange(definition: Definition, old: Definition, errors: Errors): void {
  const { spec } = definition;
  const fixed = (field: string, value: unknown, before: unknown) => {
    if (value !== before) errors.push(invalid(`spec.${field}`, value ?? "", IMMUTABLE));
  };
  if (isConditionTrue(old.status?.conditions, "Established")) {
    const bundle = spec.conversion?.webhook?.clientConfig?.caBundle;
    if (!isValidCaBundle(bundle) && isValidCaBundle(old.spec.conversion?.webhook?.clientConfig?.caBundle))
      errors.push(
        invalid(`${CLIENT}.caBundle`, bundle, "unable to load root certificates: unable to parse bytes as PEM block"),
      );
    fixed("scope", spec.scope, old.spec.scope);
    fixed("names.kind", spec.names?.kind, old.spec.names.kind);
  }
  fixed("group", spec.group, old.spec.group);
  fixed("names.plural", spec.names?.plural, old.spec.names.plural);
  if (approvalOf(definition)?.reason !== approvalOf(old)?.reason) validateApproval(definition, errors);
}
