/**
 * Allows for an operator that keeps a record of an error in a status, such as `lastError`, although it has recovered.
 * A record is recognized by the text of an error that the operator has really received, and not by a field's name.
 */
import type { Micros } from "../../../../models/kernel/index.ts";
import type { Outcome } from "./comparison.ts";
import { INJECTED_ERRORS } from "./faults.ts";
import { type Content, childOf, INDEX, isCustom, isSameContent, MASKED_TIME, resourceOfId } from "./objects.ts";

/** The parts of the API server's messages that faults cause. They have no quotes, which clients would escape. */
const FAULT_ERRORS = [...Object.values(INJECTED_ERRORS), "the object has been modified"];
const JSON_STRING = /"(?:[^"\\]|\\.)*"/g;

/** The errors of faults that the operator has received in a run. */
export class FaultErrors {
  readonly #lastUs = new Map<string, Micros>();

  /** Takes any data that an API server sends to the operator. */
  onData(text: string, nowUs: Micros): void {
    if (/^HTTP\/1\.1 (409|5)/.test(text)) this.onError(text, nowUs);
  }

  /** Takes the text of an error that the operator gets. */
  onError(text: string, nowUs: Micros): void {
    for (const error of FAULT_ERRORS) if (text.includes(error)) this.#lastUs.set(error, nowUs);
  }

  /** Returns the errors that did not come again after a time. The record of any other one shows a lasting failure. */
  endedBy(us: Micros): readonly string[] {
    return [...this.#lastUs].flatMap(([error, lastUs]) => (lastUs <= us ? error : []));
  }
}

/**
 * Removes the records of these errors from the statuses of custom resources. A record is a field or a list item that
 * no reference run has. A field that has another value without faults stays, because the error has replaced that value.
 * Returns the same outcome if it has no record.
 */
export function withoutErrorRecords(
  outcome: Outcome,
  references: readonly Outcome[],
  errors: readonly string[],
): Outcome {
  const changed = [...outcome.objects].flatMap(([id, [content, ...others]]) => {
    if (!isCustom(resourceOfId(id)) || typeof content !== "object" || others.length > 0) return [];
    const status = content.get("status");
    if (typeof status !== "object") return [];
    const expected = childrenOf(
      references.flatMap(({ objects }) => objects.get(id) ?? []),
      "status",
    );
    const rest = withoutRecordsIn(status, expected, errors);
    return isSameContent(rest, status) ? [] : [[id, [new Map(content).set("status", rest)]] as const];
  });
  return changed.length === 0 ? outcome : { ...outcome, objects: new Map([...outcome.objects, ...changed]) };
}

type Tree = ReadonlyMap<string, Content>;

function withoutRecordsIn(tree: Tree, expected: readonly Content[], errors: readonly string[]): Tree {
  const isNew = (key: string) => childrenOf(expected, key).length === 0;
  const keys = [...tree.keys()];
  // In a list without names, a record shifts the later items.
  if (keys.every((key) => INDEX.test(key)) && keys.some(isNew))
    return new Map([...tree.values()].filter((item) => !quotes(item, errors)).map((item, i) => [`[${i}]`, item]));
  const hasRecord = keys.some((key) => isNew(key) && quotes(tree.get(key)!, errors));
  const kept = new Map<string, Content>();
  for (const [key, child] of tree) {
    if (isNew(key)) {
      const isTimeOfRecord = hasRecord && child === JSON.stringify(MASKED_TIME);
      if (!isTimeOfRecord && !quotes(child, errors)) kept.set(key, child);
    } else if (typeof child === "object") kept.set(key, withoutRecordsIn(child, childrenOf(expected, key), errors));
    else kept.set(key, withoutRecordedLines(child, errors));
  }
  return kept;
}

/** Removes the records from a list of strings. Any other value stays as it is. */
function withoutRecordedLines(value: string, errors: readonly string[]): string {
  if (!value.startsWith('["') || !quotes(value, errors)) return value;
  return `[${value.match(JSON_STRING)!.filter((line) => !quotes(line, errors))}]`;
}

function quotes(content: Content, errors: readonly string[]): boolean {
  return typeof content === "string"
    ? errors.some((error) => content.includes(error))
    : [...content.values()].some((child) => quotes(child, errors));
}

function childrenOf(contents: readonly Content[], key: string): readonly Content[] {
  return contents.flatMap((content) => childOf(content, key) ?? []);
}
