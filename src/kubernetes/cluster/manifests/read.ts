import type { ApiRules } from "../../../../models/apiserver/index.ts";
import { withSchemaLibraries } from "../../../../models/apiserver/kinds/custom/strategy.ts";
import { strategyFor } from "../../../../models/apiserver/kinds/index.ts";
import type { FieldError, Strategy } from "../../../../models/apiserver/strategy.ts";
import { isObject } from "../../../../models/kernel/index.ts";
import type { KubeObject, OwnerReference } from "../../../../models/machinery/kinds/index.ts";
import { controllerOf, keyOf } from "../../../../models/machinery/meta.ts";
import { parseApiVersion, type ResourceInfo, resourceOfKind } from "../../../../models/machinery/resources.ts";
import { printable } from "../../../engine/narration/text.ts";
import { compileRe2 } from "../re2.ts";
import { withoutServerFields } from "./cleaning.ts";
import { type FieldPath, type ManifestDocument, parseDocuments, parseFieldPath } from "./documents.ts";
import { hooksOf } from "./hooks.ts";
import { unknownKindError } from "./kinds.ts";
import { type IgnoredField, ignoredFieldsIn, ignoredKindsAffectingScheduling } from "./not-simulated.ts";
import { asDecoded, withoutNulls } from "./nulls.ts";
import { statusErrors } from "./status.ts";
import type { Installation, ManifestDiagnostic, ManifestFile, ManifestObject, Manifests, SourceLine } from "./types.ts";

/**
 * A value from a manifest file that is yet to be validated as a Kubernetes object, with its file and position. It is a
 * whole document, or an item of a list.
 */
interface Candidate {
  readonly file: ManifestFile;
  readonly document: ManifestDocument;
  readonly path: FieldPath;
  readonly value: unknown;
}

type StrategyFor = ApiRules["strategyFor"];

/**
 * The validation rules of an API server without CEL. Patterns in CustomResourceDefinitions use Go's regular expression
 * syntax.
 */
const USUAL_RULES: StrategyFor = withSchemaLibraries(strategyFor, { compilePattern: compileRe2 });

/**
 * The usual validation rules, plus type checks for built-in kinds that have no rules of their own, such as webhook
 * configurations.
 */
const TYPED_RULES: StrategyFor = (resource) =>
  USUAL_RULES(resource, { apiVersion: resource.apiVersion, kind: resource.kind, metadata: { name: "" } });

/**
 * The state of reading a set of manifest files: the validation rules, and the objects, warnings and errors collected so
 * far.
 */
interface Reading {
  readonly rules: StrategyFor;
  readonly ignoredIn: (object: KubeObject) => readonly IgnoredField[];
  readonly objects: ManifestObject[];
  readonly warnings: ManifestDiagnostic[];
  readonly errors: ManifestDiagnostic[];
  /**
   * The kinds and fields in the manifests that the simulation ignores, keyed by the name of the kind or field. Each
   * entry has the first occurrence and the names of all affected objects.
   */
  readonly ignored: Map<
    string,
    { readonly candidate: Candidate; readonly ignored: IgnoredField; readonly names: string[] }
  >;
}

function startReading(ignoredIn: Reading["ignoredIn"], rules = USUAL_RULES): Reading {
  return { rules, ignoredIn, objects: [], warnings: [], errors: [], ignored: new Map() };
}

/** Adds the warnings that concern several objects, and returns the result. */
function endReading(found: Reading): Manifests {
  warnOfDuplicates(found);
  warnOfIgnored(found);
  return { objects: found.objects, warnings: found.warnings, flaws: found.errors, nothingRuns: nothingRunsOf(found) };
}

const DEFAULT_NAMESPACE = "default";

/**
 * Reads the objects in manifest files: YAML documents, JSON, lists, and the output of `kubectl get -o yaml`. Validates
 * each object as the API server would on creation. Unknown fields are kept and cause a warning, as with kubectl's
 * `--validate=warn`.
 *
 * @param ignoredIn finds the kinds and fields that have no effect in the target cluster
 * @param rules the validation rules of the target cluster's API server
 */
export function readManifests(
  files: readonly ManifestFile[],
  ignoredIn: typeof ignoredFieldsIn = ignoredFieldsIn,
  rules?: StrategyFor,
): Manifests {
  const found = startReading(ignoredIn, rules);
  const given = files.flatMap((file) => candidatesIn(file, found));
  const owners = new Set(given.map(({ value }) => identityOf(value)));
  for (const candidate of given) {
    const object = readObject(candidate, found);
    if (object !== null && !isLeftOut(candidate, object, owners, found))
      keepIfValid(candidate, withoutServerFields(object), [], found);
  }
  return endReading(found);
}

export interface InstallationRules {
  /** The namespace for objects that do not specify one. */
  readonly namespace: string;
  /** Whether the cluster has a controller for this owner, which will then recreate the owner's dependents. */
  readonly isSimulated: (owner: OwnerReference) => boolean;
  /** Converts an object to the version that the cluster stores. */
  readonly convert: (object: KubeObject) => KubeObject;
}

/**
 * Reads the objects of an installation. Unlike {@link readManifests}, it decodes nulls as the API server does, keeps
 * what a cluster dump says about each object, and can find the line of any field.
 */
export function readInstallation(
  files: readonly ManifestFile[],
  { namespace, isSimulated, convert }: InstallationRules,
): Installation {
  const found = startReading(() => [], TYPED_RULES);
  const written = files.flatMap((file) => candidatesIn(file, found));
  const given = written.map((candidate) => ({ ...candidate, value: completed(candidate.value, namespace) }));
  const withNamespace = new Set(
    written.flatMap(({ value }) =>
      (value as Partial<KubeObject> | null)?.metadata?.namespace ? identityOf(value) : [],
    ),
  );
  const byIdentity = new Map(given.map((candidate) => [identityOf(candidate.value), candidate]));
  const stored: KubeObject[] = [];
  for (const candidate of given) {
    const read = readObject(candidate, found);
    if (read === null) continue;
    const object = asDecoded(read);
    stored.push(object);
    const owner = controllerOf(object);
    const isCreated =
      owner !== null &&
      isSimulated(owner) &&
      byIdentity.has(identity(owner.kind, object.metadata.namespace, owner.name));
    if (!isCreated) keepIfValid(candidate, convert(withoutServerFields(object)), [], found);
  }
  const locate: Installation["locate"] = ({ kind, namespace, name }, field = "") => {
    const candidate = byIdentity.get(identity(kind, namespace || undefined, name));
    if (candidate === undefined) return null;
    const { file, line } = placeOf(candidate, field);
    return { file, line };
  };
  return { ...endReading(found), stored, locate, namesNamespace: (object) => withNamespace.has(identityOf(object)) };
}

/** Fills in what the installing tool would add: a namespace, and a name for a hook that has only `generateName`. */
function completed(value: unknown, namespace: string): unknown {
  if (!isObject(value) || !isObject(value["metadata"])) return value;
  const object = value as unknown as KubeObject;
  const { name, generateName, namespace: own } = object.metadata;
  const { namespaced } = resourceOfKind(String(object.apiVersion), String(object.kind));
  const isUnnamedHook = !name && typeof generateName === "string" && hooksOf(object).length > 0;
  const { namespace: _, ...metadata } = {
    ...object.metadata,
    ...(isUnnamedHook ? { name: `${generateName}hook` } : {}),
  };
  return { ...object, metadata: namespaced ? { ...metadata, namespace: own || namespace } : metadata };
}

/**
 * Reads the objects of a running cluster from the output of `kubectl get -o yaml` or `-o json`. Unlike
 * {@link readManifests}, it keeps all objects, with all fields that the server has set.
 */
export function readStoredObjects(files: readonly ManifestFile[]): Manifests {
  const found = startReading(ignoredKindsAffectingScheduling);
  for (const candidate of files.flatMap((file) => candidatesIn(file, found))) {
    const object = readObject(candidate, found);
    if (object !== null) keepIfValid(candidate, withDefaults(withoutNulls(object)), statusErrors(object), found);
  }
  return { ...endReading(found), nothingRuns: false };
}

/** Adds an API server's defaults, such as requests from limits, to objects that no server has seen yet. */
function withDefaults(object: KubeObject): KubeObject {
  return object.kind === "Pod" || object.kind === "Node"
    ? strategyFor(resourceOfKind(object.apiVersion, object.kind)).defaults(object)
    : object;
}

/** `file:line:column: message`, for each error or warning. */
export function formatDiagnostics(diagnostics: readonly ManifestDiagnostic[]): readonly string[] {
  return diagnostics.map(({ file, line, column, message }) => printable(`${file}:${line}:${column}: ${message}`));
}

// ---- The objects of a file

function candidatesIn(source: ManifestFile, found: Reading): readonly Candidate[] {
  const { path, text, sourceOf } = source;
  const { documents, warnings, flaws: errors } = parseDocuments(text);
  if (source.warning !== undefined)
    found.warnings.push({ file: path, line: 1, column: 1, field: "", message: source.warning });
  const isTemplate = errors.length > 0 && sourceOf === undefined && text.includes("{{");
  const hint = isTemplate ? " (this is a template: render it first, as with helm template)" : "";
  const at = (line: number, column: number) =>
    sourceOf === undefined ? { file: path, line, column } : { ...sourceOf(null, [], line), column: 1 };
  for (const { line, col, message } of errors)
    found.errors.push({ ...at(line, col), field: "", message: `not well-formed: ${message}${hint}` });
  for (const { line, col, message } of warnings) found.warnings.push({ ...at(line, col), field: "", message });
  const items = documents.flatMap((document) => itemsIn({ file: source, document, path: [], value: document.value }));
  const candidates = items.filter((candidate) => !isKustomization(candidate, found));
  if (items.length === 0 && errors.length === 0)
    found.warnings.push({ file: path, line: 1, column: 1, field: "", message: "the file has no objects" });
  return candidates;
}

/**
 * Whether the value is a kustomization, which may lie next to the manifests but is not one. If so, adds a warning to
 * `found`.
 */
function isKustomization(candidate: Candidate, found: Reading): boolean {
  const { file, value } = candidate;
  const isOne =
    /(?:^|[\\/])kustomization\.ya?ml$/.test(file.path) ||
    (isObject(value) && String(value["apiVersion"]).startsWith("kustomize.config.k8s.io/"));
  if (isOne)
    found.warnings.push(
      diagnosticAt(candidate, "", "is not applied: name its folder, with kubectl on the PATH for kubectl kustomize"),
    );
  return isOne;
}

/**
 * Returns the items of a list (`List`, `PodList`), including those of nested lists, or the object itself if it is not a
 * list. The items of a typed list get their kind and version from the list, because the API omits them.
 */
function itemsIn(candidate: Candidate): readonly Candidate[] {
  const { value, path } = candidate;
  if (!isObject(value) || typeof value["kind"] !== "string" || !value["kind"].endsWith("List")) return [candidate];
  const { items, apiVersion } = value;
  if (!Array.isArray(items)) return items === null || items === undefined ? [] : [candidate];
  const kind = value["kind"].slice(0, -"List".length);
  const typed = (item: unknown) => (kind !== "" && isObject(item) ? { apiVersion, kind, ...item } : item);
  return items.flatMap((item, index) => itemsIn({ ...candidate, path: [...path, "items", index], value: typed(item) }));
}

// ---- Checking an object

/** The object, or null if it has the wrong shape or types. Adds its errors and warnings to `found`. */
function readObject(candidate: Candidate, found: Reading): KubeObject | null {
  const shape = shapeErrors(candidate);
  found.errors.push(...shape);
  if (shape.length > 0) return null;
  const given = candidate.value as KubeObject;
  const resource = resourceOfKind(given.apiVersion, given.kind);
  const strategy = found.rules(resource);
  for (const field of strategy.unknownFields(given))
    found.warnings.push(diagnosticAt(candidate, field, `${nameOf(given, resource)}: unknown field "${field}"`));
  const mistyped = decodingErrors(given, strategy);
  found.errors.push(...mistyped.map((error) => apiDiagnostic(candidate, resource, error)));
  return mistyped.length > 0 ? null : given;
}

function keepIfValid(candidate: Candidate, given: KubeObject, known: readonly FieldError[], found: Reading): void {
  const resource = resourceOfKind(given.apiVersion, given.kind);
  const object = inNamespace(given, resource);
  const errors = apiErrors(object, found.rules(resource));
  const others = known.filter(({ field }) => errors.every((error) => error.field !== field));
  for (const error of [...others, ...errors]) found.errors.push(apiDiagnostic(candidate, resource, error));
  if (others.length + errors.length > 0) return;
  found.objects.push(manifestObject(candidate, object));
  for (const ignored of found.ignoredIn(object))
    found.ignored.getOrInsert(ignored.what, { candidate, ignored, names: [] }).names.push(keyOf(object));
}

/**
 * Wraps an object together with its place in the manifests. The line number is computed only when it is needed, because
 * that is slow in a large file.
 */
function manifestObject(candidate: Candidate, object: KubeObject): ManifestObject {
  return {
    object,
    get file() {
      return candidate.file.sourceOf === undefined ? candidate.file.path : placeOf(candidate, "").file;
    },
    get line() {
      return placeOf(candidate, "").line;
    },
  };
}

/** Errors in `apiVersion`, `kind` and `metadata`, in kubectl's words. */
function shapeErrors(candidate: Candidate): readonly ManifestDiagnostic[] {
  const { value } = candidate;
  const error = (field: string, message: string) => diagnosticAt(candidate, field, message);
  if (!isObject(value)) {
    const what = Array.isArray(value) ? "a list" : JSON.stringify(value);
    return [error("", `expected a Kubernetes object (a mapping with apiVersion, kind and metadata), not ${what}`)];
  }
  const { apiVersion, kind, metadata } = value;
  const isOfValues = apiVersion === undefined && /values[^/\\]*$/.test(candidate.file.path);
  const hint = isOfValues ? " (if these are Helm values, name only the files or folders with manifests)" : "";
  const missing = [
    ...(typeof apiVersion === "string" && apiVersion !== "" ? [] : [error("apiVersion", "apiVersion not set")]),
    ...(typeof kind === "string" && kind !== "" ? [] : [error("kind", `kind not set${hint}`)]),
  ];
  if (missing.length > 0) return missing;
  const unknown = unknownKindError(apiVersion as string, kind as string);
  if (unknown !== null) return [error("kind", unknown)];
  if (metadata !== undefined && metadata !== null && !isObject(metadata))
    return [error("metadata", "metadata: expected a mapping")];
  const { name, generateName } = (metadata ?? {}) as { readonly name?: unknown; readonly generateName?: unknown };
  if (typeof name === "number" || typeof name === "boolean") {
    const type = typeof name === "number" ? "number" : "bool";
    const message = `json: cannot unmarshal ${type} into Go struct field ObjectMeta.metadata.name of type string`;
    return [error("metadata.name", `${kind}: ${message}`)];
  }
  if (typeof name === "string" && name !== "") return [];
  if (typeof generateName === "string" && generateName !== "")
    return [error("metadata.generateName", `from ${generateName}: cannot use generate name with apply`)];
  return [error("metadata.name", `${kind}: resource name may not be empty`)];
}

/**
 * Returns the type errors that the API server would find while decoding the object. If there are any, the server
 * validates nothing else.
 */
function decodingErrors(object: KubeObject, strategy: Strategy): readonly FieldError[] {
  return strategy.validate(strategy.defaults(object)).filter(({ reason }) => reason === "FieldValueTypeInvalid");
}

/** Why an API server refuses to create an object, or null if it is valid. */
export function refusalOf(object: KubeObject, rules = USUAL_RULES): string | null {
  const resource = resourceOfKind(object.apiVersion, object.kind);
  const [error] = apiErrors(inNamespace(object, resource), rules(resource));
  return error === undefined ? null : `${nameOf(object, resource)} is invalid: ${error.field}: ${error.message}`;
}

/** The errors that the API server would report on creation. */
function apiErrors(object: KubeObject, strategy: Strategy): readonly FieldError[] {
  const filled = strategy.defaults(object);
  const complete = { ...filled, metadata: { ...filled.metadata, uid: "00000000-0000-0000-0000-000000000000" } };
  return strategy.validate(strategy.prepareForCreate(complete));
}

function inNamespace(object: KubeObject, resource: ResourceInfo): KubeObject {
  const { namespace, ...metadata } = object.metadata;
  if (!resource.namespaced) return namespace === undefined ? object : { ...object, metadata };
  return namespace ? object : { ...object, metadata: { ...object.metadata, namespace: DEFAULT_NAMESPACE } };
}

/**
 * Whether the object is skipped because another of the given objects will create it, as a ReplicaSet creates the pods
 * listed next to it.
 */
function isLeftOut(candidate: Candidate, given: KubeObject, owners: ReadonlySet<string>, found: Reading): boolean {
  const references = (given.metadata as { readonly ownerReferences?: unknown }).ownerReferences;
  if (!Array.isArray(references) || !references.every(isObject)) return false;
  const owner = controllerOf(given);
  const isGiven = owner !== null && owners.has(identity(owner.kind, given.metadata.namespace, owner.name));
  const what = `${given.kind} "${given.metadata.name}"`;
  const message = isGiven
    ? `${what} is left out: its ${owner.kind} "${owner.name}" is among the objects, and will create it`
    : `${what}: its owner references are left out, because the owners are not among the objects`;
  found.warnings.push(diagnosticAt(candidate, "metadata.ownerReferences", message));
  return isGiven;
}

function identityOf(value: unknown): string {
  if (!isObject(value) || !isObject(value["metadata"])) return "";
  const { name, namespace } = value["metadata"];
  return identity(String(value["kind"]), namespace as string | undefined, String(name));
}

function identity(kind: string, namespace: string | undefined, name: string): string {
  return `${kind}/${namespace ?? DEFAULT_NAMESPACE}/${name}`;
}

function warnOfDuplicates(found: Reading): void {
  const seen = new Map<string, ManifestObject>();
  for (const given of found.objects) {
    const { object } = given;
    const key = `${object.apiVersion} ${identityOf(object)}`;
    const before = seen.get(key);
    if (before !== undefined) {
      const message = `${object.kind} "${object.metadata.name}" is a duplicate of ${before.file}:${before.line}, and is applied over it`;
      found.warnings.push({ file: given.file, line: given.line, column: 1, field: "", message });
    }
    seen.set(key, given);
  }
}

const NAMES_MAX = 3;

/** Adds one warning for each kind and each field that no model uses, at the line of the first object that has it. */
function warnOfIgnored(found: Reading): void {
  for (const { candidate, ignored, names } of found.ignored.values()) {
    const { kind } = candidate.value as KubeObject;
    const shown = names.slice(0, NAMES_MAX).join(", ");
    const others = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : "";
    const what = ignored.field === "" ? "not simulated" : `${ignored.field} is not simulated`;
    const message = `${kind} ${shown}${others}: ${what}, ${ignored.why}`;
    found.warnings.push({ ...diagnosticAt(candidate, ignored.field, message), isNotSimulated: true });
  }
}

/** Whether no model acts on any of the objects, so that a run could say nothing about them. */
function nothingRunsOf({ objects, ignored }: Reading): boolean {
  const idle = [...ignored.values()].filter((one) => one.ignored.field === "");
  return objects.length > 0 && idle.reduce((sum, { names }) => sum + names.length, 0) === objects.length;
}

// ---- Errors and their lines

/** An object as the API names it: `Deployment.apps "web"`. */
function nameOf(object: KubeObject, { group }: ResourceInfo): string {
  return `${object.kind}${group === "" ? "" : `.${group}`} "${object.metadata.name}"`;
}

/** An error in the format of the API server (apimachinery api/errors NewInvalid, NewBadRequest). */
function apiDiagnostic(candidate: Candidate, resource: ResourceInfo, error: FieldError): ManifestDiagnostic {
  const object = candidate.value as KubeObject;
  const { version } = parseApiVersion(object.apiVersion);
  const message =
    error.reason === "FieldValueTypeInvalid"
      ? `${object.kind} in version "${version}" cannot be handled as a ${object.kind}: ${error.message}`
      : `${nameOf(object, resource)} is invalid: ${error.field}: ${error.message}`;
  return diagnosticAt(candidate, error.field, message);
}

function diagnosticAt(candidate: Candidate, field: string, message: string): ManifestDiagnostic {
  const object = objectNamed(candidate.value);
  return { ...placeOf(candidate, field), field, message, ...(object === null ? {} : { object }) };
}

function objectNamed(value: unknown): Required<ManifestDiagnostic>["object"] | null {
  if (!isObject(value) || !isObject(value["metadata"])) return null;
  const { name, namespace = "" } = value["metadata"];
  return typeof value["kind"] === "string" && typeof name === "string"
    ? { kind: value["kind"], namespace: String(namespace), name }
    : null;
}

/** The place of a field in the user's files. For a rendered object, that is in its template or its source. */
function placeOf({ file, document, path, value }: Candidate, field: string): SourceLine & { readonly column: number } {
  const inObject = existing(value, parseFieldPath(field));
  if (file.sourceOf !== undefined) return { ...file.sourceOf(value, inObject, document.firstLine()), column: 1 };
  const { line, col } = document.placeOf([...path, ...inObject]);
  return { file: file.path, line, column: col };
}

/**
 * Translates a field path from an API error into the corresponding path in the manifest. For example, the API says
 * `template.labels` for the labels in `template.metadata`.
 */
function existing(value: unknown, path: FieldPath): FieldPath {
  const found: (string | number)[] = [];
  let at = value;
  for (const key of path) {
    if (isObject(at) && at[key] === undefined && isObject(at["metadata"]) && at["metadata"][key] !== undefined) {
      found.push("metadata");
      at = at["metadata"];
    }
    found.push(key);
    at = typeof at === "object" && at !== null ? (at as Record<string | number, unknown>)[key] : undefined;
  }
  return found;
}
