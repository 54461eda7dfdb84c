import { canonicalJson } from "../../../models/kernel/equality.ts";
import { samePlainData } from "../../engine/checkers/plain-data.ts";
import type { SavedInputs } from "../../engine/harness/suite/saved-inputs.ts";
import type { Operation } from "../../engine/harness/suite/scenario.ts";
import { isArbitrary, ValueSource } from "../clients/generated.ts";
import type { ClientStart, Requests } from "../clients/workload.ts";
import { overlay } from "./values.ts";

/** More than the requests of any generated run. */
const SAMPLES = 256;
/** A field with at most this many values among the samples is an enumeration, unless its numbers vary. */
const ENUMERATION_MAX = 16;

/** Whether an operation gets its request from the simulation. The value of an arbitrary is in the operation itself. */
export function isNumberedRequest(operation: Operation): operation is ClientStart {
  return operation.kind === "request" && !("generated" in operation);
}

/**
 * Chooses between a saved request and the one that the simulation has for its number today. The saved one is sent as
 * long as the simulation still makes such requests. Otherwise the protocol may have changed, and then neither a
 * violation nor a pass with the saved request would say anything about the bug.
 */
export class SavedRequests {
  readonly #request: Requests<unknown> | undefined;
  #sampled: readonly unknown[] | undefined;
  #forms: ReadonlySet<string> | undefined;
  #values: Map<string, Set<unknown>> | undefined;

  constructor(request: Requests<unknown> | undefined) {
    this.#request = request;
  }

  /** Returns today's request with a number, or undefined if there is none. */
  current(n: number): unknown {
    const request = this.#request;
    try {
      const given = typeof request === "function" ? request(n) : request;
      return isArbitrary(given) ? new ValueSource("request", given, true).generate(n).value : given;
    } catch {
      // A run that needs this request reports the error.
      return undefined;
    }
  }

  /**
   * Returns the saved request with a number, with the fields that such requests have got since. Returns undefined if
   * there is none that can still be sent.
   */
  saved(n: number, inputs: SavedInputs | undefined): unknown {
    const saved = structuredClone(inputs?.requests?.[n]);
    const form = formOf(saved);
    if (saved === undefined || form === formOf(this.current(n))) return saved;
    this.#forms ??= new Set(this.#samples().map(formOf));
    if (this.#forms.has(form)) return saved;
    const wider = [this.current(n), ...this.#samples()].find((one) => formOf(overlay(one, saved)) === formOf(one));
    return wider === undefined ? undefined : overlay(structuredClone(wider), saved);
  }

  /** Returns the value of an arbitrary, with the fields that all such values have today. */
  completed(value: unknown): unknown {
    const enumerated = fieldsOf(value).filter((field) => !this.#isFree(field));
    const alike = this.#samples().filter((sample) => {
      const fields = fieldsOf(sample);
      return enumerated.every(({ path, value }) => fields.some((one) => one.path === path && one.value === value));
    });
    const completions = alike.map((sample) => overlay(sample, value));
    const isComplete = completions.length === 0 || completions.some((one) => samePlainData(one, value));
    return isComplete ? value : structuredClone(completions[0]);
  }

  /** Returns the paths of all fields of today's requests. */
  paths(): readonly string[] {
    return [...this.#valuesByPath().keys()].sort();
  }

  /** Returns the paths of a request's fields that today's requests lack, or at which they never have its value. */
  foreignFieldsOf(request: unknown): readonly string[] {
    return fieldsOf(request).flatMap((field) =>
      this.#isFree(field) || this.#valuesByPath().get(field.path)?.has(field.value) ? [] : field.path,
    );
  }

  /** Counts the fields of today's requests that have more than one value. */
  countVaryingFields(): number {
    return [...this.#valuesByPath().values()].filter(({ size }) => size > 1).length;
  }

  /** Whether a field is no enumeration in today's requests. */
  #isFree({ path, value }: Field): boolean {
    const count = this.#valuesByPath().get(path)?.size ?? 0;
    return count > (typeof value === "number" || /\d/.test(String(value)) ? 1 : ENUMERATION_MAX);
  }

  #samples(): readonly unknown[] {
    this.#sampled ??= Array.from({ length: SAMPLES }, (_, n) => this.current(n));
    return this.#sampled;
  }

  #valuesByPath(): ReadonlyMap<string, ReadonlySet<unknown>> {
    if (this.#values !== undefined) return this.#values;
    this.#values = new Map();
    for (const sample of this.#samples())
      for (const { path, value } of fieldsOf(sample)) this.#values.getOrInsert(path, new Set()).add(value);
    return this.#values;
  }
}

interface Field {
  readonly path: string;
  readonly value: unknown;
}

/** Returns the primitive values in a request. The items of a list share their path. */
export function fieldsOf(value: unknown, path = "", parents: readonly unknown[] = []): readonly Field[] {
  if (typeof value !== "object" || value === null) return [{ path, value }];
  if (parents.includes(value) || ArrayBuffer.isView(value)) return [];
  return Object.entries(value).flatMap(([key, item]) =>
    fieldsOf(item, Array.isArray(value) ? `${path}[]` : `${path}.${key}`, [...parents, value]),
  );
}

/** Requests have the same form if they differ only in numbers, which are mostly derived from `n`. */
function formOf(request: unknown): string {
  try {
    return canonicalJson(JSON.parse(JSON.stringify(request))).replace(/(?<!\/v)\d+/g, "0");
  } catch {
    return "";
  }
}
