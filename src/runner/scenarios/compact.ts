/** Computes the compact form of a scenario, without defaults, and its digest. */

import { hash } from "node:crypto";
import { isObject } from "../../../models/kernel/index.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import { validate } from "../../engine/harness/suite/schema.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { sortedByKey } from "../../engine/simulator/collections.ts";

type Fields = Record<string, unknown>;

/** Twelve hexadecimal digits that identify a scenario. They stay the same when its inputs are recorded. */
export function scenarioDigest(suite: AnySuite, scenario: Scenario): string {
  const { title: _title, expect: _expect, module: _module, inputs: _inputs, ...rest } = scenario;
  const plain: unknown = JSON.parse(JSON.stringify(rest));
  return hash("sha256", decodedText(suite, plain) ?? canonical(plain)).slice(0, 12);
}

/** The scenario without the fields that its schema would fill in with the same values. */
export function withoutDefaults(suite: AnySuite, { inputs, ...scenario }: Scenario): Fields {
  return { ...prunedCopyOf(suite, scenario), ...(inputs && { inputs }) };
}

function prunedCopyOf(suite: AnySuite, scenario: Scenario): Fields {
  const root = JSON.parse(JSON.stringify(scenario)) as Fields;
  const whole = decodedText(suite, root);
  if (whole === null) return root;
  // Prune the lists one element at a time, each in the smallest scenario that fits the schema, so that the cost is
  // linear in the size of the scenario rather than quadratic.
  const lists = { faults: root["faults"] as Fields[], workload: root["workload"] as Fields[] };
  const frame: Fields = { ...root, faults: [], workload: [] };
  // The events of a script have no defaults.
  const { events } = (root["schedule"] ?? {}) as Fields;
  if (events !== undefined) frame["schedule"] = { ...(root["schedule"] as Fields), events: [] };
  pruneDefaults(suite, frame, frame);
  const smallest = structuredClone(frame);
  prune(smallest, () => validate(suite.schema, smallest).kind === "fits");
  const short: Fields = { ...frame };
  if (events !== undefined) short["schedule"] = { ...(frame["schedule"] as Fields), events };
  for (const [name, elements] of Object.entries(lists)) {
    for (const element of elements) pruneDefaults(suite, { ...smallest, [name]: [element] }, element);
    if (elements.length > 0) short[name] = elements;
  }
  return decodedText(suite, short) === whole ? short : (JSON.parse(JSON.stringify(scenario)) as Fields);
}

/** Removes from `part` every field without which `root` still decodes to the same value. */
function pruneDefaults(suite: AnySuite, root: Fields, part: Fields): void {
  const expected = decodedText(suite, root);
  if (expected === null) return;
  prune(part, () => {
    const checked = validate(suite.schema, root);
    // Compare the lengths first, because sorting the keys takes most of the time and does not change the length.
    return (
      checked.kind === "fits" &&
      JSON.stringify(checked.value).length === expected.length &&
      canonical(checked.value) === expected
    );
  });
}

/** Tries to remove each field in turn, at any depth, and restores it unless `isAcceptable` returns true. */
function prune(part: unknown, isAcceptable: () => boolean): void {
  if (typeof part !== "object" || part === null) return;
  if (Array.isArray(part)) {
    for (const element of part) prune(element, isAcceptable);
    return;
  }
  // Skip Kubernetes objects, because no schema fills in defaults for their fields.
  if ("apiVersion" in part) return;
  const fields = part as Fields;
  // A restored field moves to the end. Every remaining field is restored in turn, so their order is preserved.
  for (const [key, value] of Object.entries(fields)) {
    delete fields[key];
    if (isAcceptable()) continue;
    fields[key] = value;
    prune(value, isAcceptable);
  }
}

/** The value with its defaults, as text; null if it does not fit the suite's schema. */
function decodedText(suite: AnySuite, value: unknown): string | null {
  const checked = validate(suite.schema, value);
  return checked.kind === "fits" ? canonical(checked.value) : null;
}

/** Stored digests depend on this text. `canonicalJson` orders numeric keys differently, and keeps undefined fields. */
function canonical(value: unknown): string {
  return JSON.stringify(value, (_key, part: unknown) => (isObject(part) ? sortedByKey(part) : part));
}
