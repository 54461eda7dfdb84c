/**
 * The identity of a violation: its property and its code. Without a code, the explanation stands in for it. That is
 * reliable only within one version of the properties, so `comparison.ts` matches two versions by their runs.
 */
import type { Scenario } from "../suite/scenario.ts";
import type { AnySuite } from "../suite/suite.ts";

/**
 * Replaces the names and numbers in a message by `…`, so that `m2 was removed` and `m3 was removed` both give `… was
 * removed`.
 */
export function normalizeMessage(text: string): string {
  // An index, as in `ports[0].name`, goes first. Otherwise it would start a list that hides all text up to the last `]`.
  return text
    .replace(/(?<=\w)\[\d+\]/g, "…")
    .replace(/"[^"]*"|\{.*\}|\[.*\]/g, "…")
    .replace(/[^\s,;:()]*[\d/][^\s,;:()]*/g, "…")
    .replace(/…(?:(?:,? and |,? or |, | )…)+/g, "…");
}

/** Returns the process ids in an explanation that have no digit, by which {@link normalizeMessage} knows a name. */
export function unmaskedIdsIn(explanation: string, processes: readonly { readonly id: string }[]): readonly string[] {
  return processes.map(({ id }) => id).filter((id) => !/\d/.test(id) && explanation.includes(id));
}

const LETTER = /(?<![^\s(])[a-z](?![^\s,;:)])/gi;

interface Explained {
  readonly property: string;
  readonly code?: string | undefined;
  readonly explanation: string;
  readonly processes?: readonly string[] | undefined;
  readonly evidence?: Readonly<Record<string, unknown>>;
}

/**
 * A key for the probable cause of a violation: the property, with the cause that the evidence names, or else the
 * code, or else the normalized explanation. Processes and single letters count as names.
 *
 * The other words of {@link namesIn} do not count, because keys are compared between scenarios. A word such as `leader`
 * is in the operations of only some scenarios, so masking it would give one explanation two keys.
 */
export function causeKeyOf({ property, code, explanation, processes = [], evidence }: Explained): string {
  const way = textIn(evidence, "cause") ?? code ?? clausesOf(explanation.replace(LETTER, "0"), processes).join("; ");
  return `${property}: ${way}`;
}

/**
 * Whether two violations have the same identity. They may come from different versions, of which only one gives codes.
 * Their places do not count, because a line of code may have moved.
 */
export function isSameViolation(one: Explained, other: Explained): boolean {
  if (one.property !== other.property) return false;
  if (one.code !== undefined && other.code !== undefined) return one.code === other.code;
  return (
    one.explanation === other.explanation || normalizeMessage(one.explanation) === normalizeMessage(other.explanation)
  );
}

/** Returns the place in the tested program that a violation is blamed on: its own, or that of its faults. */
export function placeOf({ evidence }: Explained): string | undefined {
  return textIn(evidence, "cause") ?? textIn(evidence, "faultSite");
}

/** Returns the suite's hint at the cause of a violation, with its remedy. */
export function hintOf({ evidence }: Explained): string | undefined {
  return textIn(evidence, "livenessHint") ?? textIn(evidence, "faultHint");
}

/** Returns the fields that identify the cause of a violation, and the details that reports show below its explanation. */
export function detailsOf(violation: Explained): {
  code?: string;
  processes?: readonly string[];
  place?: string;
  injectedFaults?: string;
  notes?: readonly string[];
} {
  const { code, processes, evidence } = violation;
  const site = textIn(evidence, "faultSite");
  const other = textIn(evidence, "alsoViolates");
  const place = placeOf(violation);
  const injectedFaults = textIn(evidence, "injectedFaults");
  const error = textIn(evidence, "repeatedError");
  const hint = hintOf(violation);
  const notes = [
    ...(site === undefined ? [] : [`The fault was injected at ${site}`]),
    ...(error === undefined ? [] : [`After the faults, this error is logged ${error}`]),
    ...(hint === undefined ? [] : [hint]),
    ...(other === undefined ? [] : [`The run also violates ${other}`]),
  ];
  return {
    ...(code !== undefined && { code }),
    ...(processes !== undefined && { processes }),
    ...(place !== undefined && { place }),
    ...(injectedFaults !== undefined && { injectedFaults }),
    ...(notes.length > 0 && { notes }),
  };
}

function textIn(evidence: Explained["evidence"], field: string): string | undefined {
  const value = evidence?.[field];
  return typeof value === "string" ? value : undefined;
}

/** The way in which a violation shows, apart from the names and numbers that shrinking may change. */
export interface Symptom {
  readonly property: string;
  readonly code?: string | undefined;
  /** The normalized clauses of the explanation. They count only if there is no code. */
  readonly clauses: readonly string[];
  /** The words that count as names although they have no digit, such as the processes `a` and `b`. */
  readonly names: readonly string[];
}

/** The processes of a scenario and the words in its operations. An explanation may quote any of them. */
export function namesIn(suite: AnySuite, scenario: Scenario): readonly string[] {
  const words = [...JSON.stringify(scenario.workload).matchAll(/[:[,]"([\p{L}_-]+)"(?!:)/gu)].map(([, word]) => word!);
  return [...new Set([...suite.system(scenario).processes.map(({ id }) => id), ...words])];
}

export function symptomOf({ property, code, explanation }: Explained, names: readonly string[]): Symptom {
  return { property, code, clauses: clausesOf(explanation, names), names };
}

/**
 * Whether a violation has the symptom. An explanation may list several problems, and a simpler scenario may have fewer
 * of them, so one common clause is enough.
 */
export function hasSymptom(violation: Explained, { property, code, clauses, names }: Symptom): boolean {
  if (violation.property !== property) return false;
  if (code !== undefined) return violation.code === code;
  // The clauses may come from a scenario in which some of these words were no names.
  const wanted = clauses.flatMap((clause) => clausesOf(clause, names)).map(withoutNumber);
  return clausesOf(violation.explanation, names).some((one) => wanted.includes(withoutNumber(one)));
}

function clausesOf(explanation: string, names: readonly string[]): readonly string[] {
  const isName = (word: string) => names.includes(word) || /^(true|false|null|undefined|none|nothing)$/.test(word);
  const masked = explanation.replace(/[\p{L}\d_-]+/gu, (word) => (isName(word) ? "0" : word));
  return normalizeMessage(masked).split("; ");
}

/** A count may change between one and several, and with it the endings of words. */
function withoutNumber(clause: string): string {
  return clause.replace(/\b(is|are|has|have|was|were)\b|s\b/g, "");
}
