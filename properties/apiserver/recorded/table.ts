/**
 * Reads the table of example requests and the answers that kube-apiserver gave to them. `README.md` describes its
 * format. The table is text until a run needs it.
 */
import { canonicalJson } from "../../../models/kernel/equality.ts";
import { resourceOfKind } from "../../../models/machinery/resources.ts";
import type { Value } from "../kinds/shape.ts";
import { type Edit, edited, withDefaults } from "./edits.ts";
import { TABLES } from "./tables/index.ts";

/** The namespace of all examples that have one. */
export const EXAMPLE_NAMESPACE = "checked";

/**
 * The answer to a request: the server's changes to an object that it accepts, the sorted causes of a refusal as invalid
 * (each a field and a reason), or the HTTP status of another refusal.
 */
export type Answer = Edit | readonly string[] | number;

/** One line of the table. `source` is set if the answer was read in Kubernetes' source instead of being recorded. */
export type Row = readonly [
  verb: "create" | "store" | "patch" | "status",
  request: Value,
  answer: Answer,
  source?: string,
];

/** The examples of one kind. */
export interface RecordedKind {
  /** A small valid object. The objects of the rows are edits of it, and the first row creates it unchanged. */
  readonly sample: Value;
  /** Whether only an API server with CEL checks the kind. Clusters with the default admission plugins have one. */
  readonly needsCel?: boolean;
  /** For a custom resource: its definition. */
  readonly definition?: Value;
  readonly resource: string;
  readonly rows: readonly Row[];
}

/** Parses a line, in which `<63 a>` stands for 63 times the letter. */
function parseLine(line: string): Value {
  return JSON.parse(line.replace(/<(\d+) (\w)>/g, (_all, count, letter) => letter.repeat(Number(count))));
}

let kinds: readonly RecordedKind[] | undefined;

export function recordedKinds(): readonly RecordedKind[] {
  kinds ??= Object.values(TABLES)
    .join("")
    .split(/^(?=\{)/m)
    .filter((section) => section.trim() !== "")
    .map((section) => {
      const [header, ...rows] = section.split("\n").filter(Boolean).map(parseLine);
      return { ...header, rows, resource: resourceOfKind(header.sample.apiVersion, header.sample.kind).name };
    });
  return kinds;
}

export function recordedKindOf(resource: string): RecordedKind | undefined {
  return recordedKinds().find((kind) => kind.resource === resource);
}

/** Returns the objects that runs create as dry runs. */
export function examplesOf({ sample, rows }: RecordedKind): readonly Value[] {
  return rows.filter(([verb]) => verb === "create").map(([, edit]) => edited(sample, edit));
}

/** Returns the object that must be stored for the example patches, or null if the kind has no patches. */
export function subjectOf({ sample, rows }: RecordedKind): Value | null {
  const row = rows.find(([verb]) => verb === "store");
  return row === undefined ? null : edited(sample, row[1]);
}

/** A merge patch, of an object or of its status. */
export interface ExamplePatch {
  readonly patch: Value;
  readonly subresource?: "status";
}

export function patchesOf({ rows }: RecordedKind): readonly ExamplePatch[] {
  return rows.flatMap(([verb, patch]): readonly ExamplePatch[] =>
    verb === "patch" ? [{ patch }] : verb === "status" ? [{ patch, subresource: "status" }] : [],
  );
}

/** Returns the defaults that the kind's sample got. The answers to other new objects do not repeat them. */
export function defaultsOf({ rows }: RecordedKind): Edit {
  return rows[0]![2] as Edit;
}

/** Returns the subject of the patches as the server stored it, or null if the kind has no patches. */
export function storedSubjectOf(kind: RecordedKind): Value | null {
  const row = kind.rows.find(([verb]) => verb === "store");
  return row === undefined ? null : edited(withDefaults(subjectOf(kind), defaultsOf(kind)), row[2] as Edit);
}

const answersByRequest = new Map<RecordedKind, ReadonlyMap<string, Answer>>();

/**
 * Returns the recorded answer to a request, or undefined if the request is not an example.
 *
 * @param body the new object, or the patch
 */
export function answerTo(kind: RecordedKind, verb: Row[0], body: Value): Answer | undefined {
  const keyOf = ([own, request]: Row) =>
    canonicalJson([own, own === "create" ? edited(kind.sample, request) : request]);
  const answers = answersByRequest.getOrInsertComputed(
    kind,
    () => new Map(kind.rows.map((row) => [keyOf(row), row[2]])),
  );
  return answers.get(canonicalJson([verb, body]));
}
