/** Requests of every verb and subresource about an object of any kind. Each option is absent in some of them. */
import { isObject } from "../../../../models/kernel/index.ts";
import type { Json } from "../../../../models/machinery/kinds/index.ts";
import { mergePatch } from "../../../../models/machinery/patch.ts";
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { mixture } from "../shared/draws.ts";
import type { ObjectRef } from "../shared/episode.ts";
import { PATCHES } from "../shared/features/admission/writers.ts";
import { configMapWrites, lookup, reads, selection } from "../shared/features/api/verbs.ts";
import type { Command } from "../shared/features/feature.ts";
import { overlay } from "../shared/overlay.ts";
import { manifest } from "../shared/workloads.ts";
import { type Kind, merged, metadata, optional } from "./apiserver-objects.ts";
import { oneOf, withProbability } from "./component.ts";

/** The object that a request is about. It may be missing, or have been replaced. */
export interface Subject {
  readonly target: ObjectRef;
  /** The object as its client last saw it. */
  readonly seen: ManifestSpec;
  /** The UID with which the object starts the run. */
  readonly uid: string;
}

/** Returns the requests that one session sends in a row. */
export type Requests = (subject: Subject) => readonly Command[];

type Sort = readonly [weight: number, Arbitrary<Requests>];

function raw(verb: string, ...parts: readonly object[]): Command {
  return Object.assign({ kind: "raw", verb }, ...parts);
}

/** Generates a UID and a version that a request requires. One that is current may be outdated when it arrives. */
const preconditions = weighted<(subject: Subject) => object>(
  [18, () => ({})],
  [3, ({ target }) => ({ resourceVersion: lookup("version", target) })],
  [2, ({ target }) => ({ uid: lookup("uid", target) })],
  [2, ({ uid }) => ({ uid })],
  [1, ({ uid, target }) => ({ uid, resourceVersion: lookup("version", target) })],
  [2, () => ({ uid: "another" })],
  [2, () => ({ resourceVersion: "1" })],
  [1, () => ({ resourceVersion: "0" })],
);

/** Generates the options of a write. With `fieldValidation`, the server treats the request as one over HTTP. */
const writeOptions = merged(
  optional(0.12, "dryRun", true),
  optional(0.4, "fieldValidation", "Strict", "Warn", "Ignore"),
  optional(0.4, "fieldManager", "one", "two"),
);

const deleteOptions = fc
  .tuple(
    optional(0.5, "gracePeriodSeconds", -1, 0, 0, 1, 5, 29, 30, 31, 100),
    optional(0.35, "propagationPolicy", "Orphan", "Background", "Foreground"),
    preconditions,
  )
  .map(([grace, propagation, required]) => (subject: Subject) => {
    const named = required(subject);
    return { ...grace, ...propagation, ...(Object.keys(named).length > 0 && { preconditions: named }) };
  });

/** Generates a field with the options of a deletion, or no field. */
function deleteOptionsAs(name: string): Arbitrary<(subject: Subject) => object> {
  return mixture(
    [1, fc.constant(() => ({}))],
    [3, deleteOptions.map((options) => (subject: Subject) => ({ [name]: options(subject) }))],
  );
}

const deletion: Arbitrary<Requests> = fc
  .tuple(deleteOptionsAs("options"), optional(0.3, "dryRun", true, false, false))
  .map(([options, dryRun]) => (subject) => [raw("delete", subject.target, options(subject), dryRun)]);

function collectionOf({ resource, namespace }: ObjectRef): object {
  return { resource, namespace };
}

function collectionDeletion(resource: string): Arbitrary<Requests> {
  return fc
    .tuple(withProbability(0.4, selection(resource, fc.constant(""))), deleteOptionsAs("options"))
    .map(([selectors, options]) => (subject) => [
      raw("deletecollection", selectors, collectionOf(subject.target), options(subject)),
    ]);
}

function bare({ apiVersion, kind }: Pick<Kind, "apiVersion" | "kind">, { namespace, name }: ObjectRef): ManifestSpec {
  return manifest(apiVersion, kind, namespace, name);
}

function creation(kind: Kind): Arbitrary<Requests> {
  // The server must ignore a status and the metadata that it sets itself.
  const ignored = withProbability(0.15, merged(kind.history ?? oneOf({}), oneOf({ metadata: { uid: "own" } })));
  return fc.tuple(merged(metadata, kind.content, ignored), writeOptions).map(([content, options]) => ({ target }) => [
    raw("create", collectionOf(target), { object: overlay(bare(kind, target), content) }, options),
  ]);
}

/** Generates the creation of an object with a name that no object had at the start. */
function addition(kind: Kind): Arbitrary<Requests> {
  return fc.tuple(creation(kind), fc.constantFrom("c", "d", "e")).map(
    ([create, name]) =>
      (subject) =>
        create({ ...subject, target: { ...subject.target, name } }),
  );
}

/** Generates the creation of an object right after that of its namespace, which a cache may still lack. */
function inNewNamespace(kind: Kind): Arbitrary<Requests> {
  return creation(kind).map((create) => (subject) => [
    raw("create", { resource: "namespaces", namespace: "", object: manifest("v1", "Namespace", "", "new") }),
    ...create({ ...subject, target: { ...subject.target, namespace: "new" } }),
  ]);
}

/** Reads an object from the store and writes it back, so that its version may be newer than that in the cache. */
const rewrite: Requests = ({ target }) => [{ kind: "rewrite", ...target, count: 1, everyMs: 0 }];

/** Lists a collection in pages of one object, between which other sessions may write. */
const pages: Requests = ({ target: { resource, namespace } }) => [
  { kind: "get", resource, namespace, labelSelector: "", fieldSelector: "", chunkSize: 1 },
];

/** Generates the replacement of an object by a new one with the same name. */
function replacement(kind: Kind): Arbitrary<Requests> {
  return creation(kind).map((create) => (subject) => [
    raw("patch", subject.target, { patch: { metadata: { finalizers: null } } }),
    raw("delete", subject.target, { options: { gracePeriodSeconds: 0, propagationPolicy: "Background" } }),
    ...create(subject),
  ]);
}

/** Returns a JSON patch for the fields that a merge patch names at its second level. */
function jsonPatchOf(change: object): readonly object[] {
  const operation = (path: string, value: unknown) =>
    value === null ? { op: "remove", path } : { op: "add", path, value: overlay(undefined, value) };
  return Object.entries(change).flatMap(([part, fields]) =>
    isObject(fields)
      ? Object.entries(fields).map(([name, value]) => operation(`/${part}/${name}`, value))
      : [operation(`/${part}`, fields)],
  );
}

/** Returns an object with a change. As in a merge patch, the lists of the change replace those of the object. */
function changed(object: ManifestSpec, change: object): ManifestSpec {
  return mergePatch(object as Json, change as Json) as ManifestSpec;
}

/** Generates one of these changes as an update or as a patch of any type. */
function write(subresource: string, changes: Arbitrary<object>): Arbitrary<Requests> {
  const form = fc.constantFrom("update", "update", "merge", "merge", "strategic", "strategic", "json", "apply");
  return fc
    .tuple(form, changes, preconditions, writeOptions, optional(0.6, "force", true, true, false))
    .map(([type, drawn, required, options, force]) => (subject) => {
      const named = required(subject);
      const change = Object.keys(named).length === 0 ? drawn : withMetadata(drawn, named);
      const at = { ...subject.target, ...(subresource && { subresource }), ...options };
      const whole = subresource === "scale" ? bare(SCALE, subject.target) : subject.seen;
      if (type === "update") return [raw("update", at, { object: changed(whole, change) })];
      if (type !== "apply") return [raw("patch", at, { type, patch: type === "json" ? jsonPatchOf(change) : change })];
      return [raw("patch", { fieldManager: "one" }, at, force, { type, patch: changed(whole, change) })];
    });
}

const SCALE = { apiVersion: "autoscaling/v1", kind: "Scale" };

function withMetadata(change: { readonly metadata?: object }, fields: object): object {
  return { ...change, metadata: { ...change.metadata, ...fields } };
}

/** The server must refuse to rename or move an object. */
const MOVES = [{ metadata: { name: "b" } }, { metadata: { namespace: "default" } }];

const FINALIZER_CHANGES = [null, null, [], ["orphan"]].map((finalizers) => ({ metadata: { finalizers } }));

const eviction: Arbitrary<Requests> = fc
  .tuple(deleteOptionsAs("deleteOptions"), optional(0.08, "deleteOptions", { dryRun: ["All"] }), writeOptions)
  .map(([given, dryRun, options]) => (subject) => {
    const empty = bare({ apiVersion: "policy/v1", kind: "Eviction" }, subject.target);
    const object = [given(subject), dryRun].reduce(overlay, empty);
    return [raw("create", subject.target, { subresource: "eviction", object }, options)];
  });

const binding: Arbitrary<Requests> = fc
  .tuple(preconditions, fc.constantFrom("node-1", "node-2"), optional(0.3, "annotations", { note: "c" }), writeOptions)
  .map(([required, name, annotations, options]) => (subject) => {
    const content = { metadata: { ...required(subject), ...annotations }, target: { kind: "Node", name } };
    const object = overlay(bare({ apiVersion: "v1", kind: "Binding" }, subject.target), content);
    return [raw("create", subject.target, { subresource: "binding", object }, options)];
  });

function subresourceRead(subresource: string): Arbitrary<Requests> {
  return optional(0.5, "resourceVersion", "0").map((version) => ({ target }) => [
    raw("get", target, { subresource }, version),
  ]);
}

/** Returns a generator for each sort of request about an object of a resource, with its weight. */
export function requestsAbout(resource: string, kind: Kind): readonly Sort[] {
  const own = oneOf(...kind.changes);
  const changes = mixture([3, own], [2, oneOf(...PATCHES, ...MOVES)], [2, oneOf(...FINALIZER_CHANGES)]);
  const ofSubresources = Object.entries(kind.subresources ?? {}).map(([name, patches]) => {
    // A status update must ignore a change of the spec.
    const stray = withProbability(name === "status" ? 0.3 : 0, own);
    const both = fc.tuple(stray, oneOf(...patches)).map(([one, two]) => ({ ...one, ...two }));
    return [name === "resize" ? 2 : 5, write(name, both)] as const;
  });
  const fixed = (commands: Arbitrary<Command>) => commands.map((command) => () => [command]);
  const only = (isIncluded: boolean, weight: number) => (isIncluded ? weight : 0);
  const sorts: readonly Sort[] = [
    [5, creation(kind)],
    [6, addition(kind)],
    [only(resource !== "namespaces", 1), inNewNamespace(kind)],
    [3, fc.constant(rewrite)],
    [2, fc.constant(pages)],
    [2, replacement(kind)],
    [12, write("", changes)],
    ...ofSubresources,
    [8, deletion],
    [only(resource !== "namespaces", 3), collectionDeletion(resource)],
    [only(resource !== "namespaces", 9), fixed(reads(resource))],
    [only(kind.subresources?.["scale"] !== undefined, 1), subresourceRead("scale")],
    [only(resource === "pods", 16), eviction],
    [only(resource === "pods", 7), binding],
    [only(resource === "configmaps", 30), fixed(configMapWrites)],
  ];
  return sorts.filter(([weight]) => weight > 0);
}
