/** The wording of all properties that compare a result with that of a second implementation. */

import { isObject } from "../../../models/kernel/index.ts";
import { samePlainData } from "./plain-data.ts";

/** The maximum length of a value that is shown in full. */
const VALUE_LENGTH_MAX = 160;

/**
 * Describes the first difference between two values of plain data, as in `kvs[0].version: expected 6, got 4`, or
 * returns null if they are equal. A field that is undefined counts as absent.
 *
 * @param field the name of the values, or "" for objects whose fields need no prefix
 */
export function findMismatch(field: string, expected: unknown, actual: unknown): string | null {
  if (samePlainData(expected, actual)) return null;
  const parts = partsOf(field, expected, actual);
  if (parts === null) return `${field || "value"}: expected ${valueText(expected)}, got ${valueText(actual)}`;
  for (const part of parts) {
    const found = findMismatch(...part);
    if (found !== null) return found;
  }
  return null;
}

/** Like {@link findMismatch}, for values that the caller has found to differ. It never withdraws that judgement. */
export function describeMismatch(field: string, expected: unknown, actual: unknown): string {
  return findMismatch(field, expected, actual) ?? `${field || "value"}: got ${valueText(actual)}`;
}

type Part = readonly [field: string, expected: unknown, actual: unknown];

/** Pairs the elements or fields of two values. Returns null if the values can only be compared as a whole. */
function partsOf(field: string, expected: unknown, actual: unknown): readonly Part[] | null {
  if (Array.isArray(expected) && Array.isArray(actual)) {
    // A short list of names or numbers is easier to read as a whole.
    const differsInScalar = expected.some((one, i) => isScalar(one) && one !== actual[i]);
    if ((differsInScalar || expected.length !== actual.length) && isShort(expected) && isShort(actual)) return null;
    const length = Math.max(expected.length, actual.length);
    return Array.from({ length }, (_, i) => [`${field}[${i}]`, expected[i], actual[i]]);
  }
  if (!isObject(expected) || !isObject(actual)) return null;
  // A kind or a count says more than the differences that follow from it, so scalars come first.
  return Object.keys({ ...expected, ...actual })
    .map((key): Part => [field === "" ? key : `${field}.${key}`, expected[key], actual[key]])
    .sort((a, b) => Number(isScalar(b[1])) - Number(isScalar(a[1])));
}

function isScalar(value: unknown): boolean {
  return typeof value !== "object" || value === null;
}

function isShort(value: unknown): boolean {
  return JSON.stringify(value).length <= VALUE_LENGTH_MAX;
}

/** A long value is summarized and never cut, because reports could not recognize a part of a secret. */
function valueText(value: unknown): string {
  if (value === undefined) return "nothing";
  if (typeof value === "number") return String(value);
  if (isShort(value)) return JSON.stringify(value);
  if (typeof value === "string") return `[${value.length} characters]`;
  if (Array.isArray(value)) return `[a list of ${value.length}]`;
  const fields = Object.entries(value as object).map(([key, one]) => `${key}: ${isScalar(one) ? valueText(one) : "…"}`);
  return `{${fields.join(", ")}}`;
}
