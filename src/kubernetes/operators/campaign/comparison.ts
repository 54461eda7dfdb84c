/**
 * Compares the outcome of a run with the outcomes of fault-free reference runs. A field that differs between the
 * references may have any value.
 */
import { pluralize } from "../../../engine/narration/numbers.ts";
import { joinNames, truncate } from "../../../engine/narration/text.ts";
import { STATE_ID } from "../cluster/pods/service-state.ts";
import { type Content, childOf, INDEX, keyOfId, MASKED_TIME, OLD_GENERATION, resourceOfId, SIZE } from "./objects.ts";

/** The final objects of a run and how often they were created and deleted, by object id. */
export interface Outcome {
  readonly objects: ReadonlyMap<string, readonly Content[]>;
  readonly created: ReadonlyMap<string, number>;
  readonly deleted: ReadonlyMap<string, number>;
  /** The objects that have been deleted since the user's last command. */
  readonly recentlyDeleted: ReadonlySet<string>;
  /** Those of `recentlyDeleted` that existed before that command. */
  readonly outdated?: ReadonlySet<string>;
  /** The workloads that got a new pod template while they had pods. */
  readonly rolledOut?: ReadonlySet<string>;
}

/** Describes how an outcome differs from those of the reference runs, and from their `later` ones. Null if it does not. */
export type Comparison = (
  outcome: Outcome,
  references: readonly Outcome[],
  later?: readonly Outcome[],
) => string | null;

/** The value of a field, or undefined if it is absent. */
type Field = Content | undefined;

/** A field whose value differs from those in the reference runs. */
interface Difference {
  readonly found: Field;
  readonly text: string;
}

const DIFFERENCES_SHOWN = 3;
const NAMES_SHOWN = 5;
const VALUE_LENGTH_MAX = 120;
/** Matches a JSON string that cannot be mistaken for another kind of value when shown without quotes. */
const WORD = /^"(?!(true|false|null|unset)")[A-Za-z]{1,40}"$/;
const CONDITIONS = "status.conditions";

/**
 * Describes how the final objects differ from those of all fault-free reference runs, or returns null if they do not.
 *
 * @param later the outcomes through which scheduled work leads a fault-free run
 * @param theirs the words that tell the references from the outcome
 */
export function differenceInObjects(
  outcome: Outcome,
  references: readonly Outcome[],
  later: readonly Outcome[] = [],
  theirs = "without faults",
): string | null {
  const groupOf = groupingOf([...references, ...later]);
  const [own, ...others] = [outcome, ...references, ...later].map(({ objects }) => {
    const groups = new Map<string, Content[]>();
    for (const [id, contents] of objects) groups.set(groupOf(id), [...(groups.get(groupOf(id)) ?? []), ...contents]);
    return groups;
  });
  const ofExistence: string[] = [];
  const ofFields: Difference[] = [];
  for (const group of [...new Set([own!, ...others].flatMap((groups) => [...groups.keys()]))].sort()) {
    const found = own!.get(group) ?? [];
    const expected = others.map((groups) => groups.get(group) ?? []);
    const counts = expected.map(({ length }) => length);
    const min = Math.min(...counts);
    const max = Math.max(...counts);
    if (found.length < min || found.length > max) {
      const names = [...outcome.objects.keys()].filter((id) => id !== group && groupOf(id) === group);
      const which = names.length === 0 ? "" : ` (${JSON.stringify(joinNames(names.map(keyOfId), NAMES_SHOWN))})`;
      ofExistence.push(describeCount(group, found.length, min, max, theirs) + which);
    } else {
      const atRest = expected.slice(0, references.length).flat();
      const afterwards = expected.slice(references.length).flat();
      const options = { group, hasEntries: group === STATE_ID, theirs };
      for (const content of found) ofFields.push(...differences(content, atRest, afterwards, "", options));
    }
  }
  // Only a few differences are shown. A value that the run has, such as an error, says more than a time or a missing one.
  const isVague = ({ found }: Difference) => Number(found === undefined || found === JSON.stringify(MASKED_TIME));
  // A size mostly repeats what another difference says.
  const named = ofFields.filter(({ text }) => !text.includes(SIZE));
  const sorted = (named.length > 0 ? named : ofFields).toSorted((a, b) => isVague(a) - isVague(b));
  const all = [...new Set([...ofExistence, ...sorted.map(({ text }) => text)])];
  const more = all.length > DIFFERENCES_SHOWN ? [pluralize(all.length - DIFFERENCES_SHOWN, "more difference")] : [];
  return all.length === 0 ? null : [...all.slice(0, DIFFERENCES_SHOWN), ...more].join("; ");
}

/**
 * Names the objects that all reference runs replace after the last command but this run does not, such as a pod that
 * must read new settings. An object that they first create after the command does not count. Returns null if there are
 * none.
 */
export function unreplacedIn({ objects, recentlyDeleted }: Outcome, references: readonly Outcome[]): string | null {
  const kept = [...objects.keys()].filter(
    (id) => !recentlyDeleted.has(id) && references.every((reference) => reference.outdated?.has(id)),
  );
  return kept.length === 0 ? null : `${joinNames(kept, DIFFERENCES_SHOWN)} is replaced without faults, but not here`;
}

/**
 * Names the objects that were deleted or created more often than in any reference run, or rolled out only in this run.
 * Returns null if there are none.
 */
export function surplusIn(outcome: Outcome, references: readonly Outcome[]): string | null {
  const groupOf = groupingOf(references);
  for (const change of ["deleted", "created"] as const) {
    const [own, ...others] = [outcome, ...references].map((one) => totalsOf(one[change], groupOf));
    const found = [...own!].flatMap(([group, count]) => {
      const max = Math.max(...others.map((totals) => totals.get(group) ?? 0));
      return count > max ? `${group} is ${change} ${times(count)}, but ${times(max)} without faults` : [];
    });
    if (found.length > 0) return found.slice(0, DIFFERENCES_SHOWN).join("; ");
  }
  // An operator that has crashed may rightly repeat a rollout, so only the first one counts.
  const expected = new Set(references.flatMap(({ rolledOut = [] }) => [...rolledOut].map(groupOf)));
  const rolled = [...(outcome.rolledOut ?? [])].find((id) => !expected.has(groupOf(id)));
  return rolled === undefined ? null : `${rolled} replaces its pods in a rollout, but never without faults`;
}

/**
 * Names the objects that the reference runs create a varying number of times, which may indicate a race in the
 * operator. Returns null if there are none.
 */
export function unsteadyObjects(references: readonly Outcome[]): string | null {
  const groupOf = groupingOf(references);
  const totals = references.map(({ created }) => totalsOf(created, groupOf));
  const groups = [...new Set(totals.flatMap((one) => [...one.keys()]))].sort();
  const unsteady = groups.filter((group) => new Set(totals.map((one) => one.get(group) ?? 0)).size > 1);
  return unsteady.length === 0 ? null : joinNames(unsteady, 3);
}

/**
 * Returns a function that maps an object id to its group for comparison. The objects of a resource whose names do not
 * occur in all reference runs form one group.
 */
function groupingOf(references: readonly Outcome[]): (id: string) => string {
  const idsOf = ({ created, objects }: Outcome) => [...created.keys(), ...objects.keys()];
  const isCommon = (id: string) => references.every(({ created, objects }) => created.has(id) || objects.has(id));
  const varying = new Set(
    references
      .flatMap(idsOf)
      .filter((id) => !isCommon(id))
      .map(resourceOfId),
  );
  return (id) => (varying.has(resourceOfId(id)) && !isCommon(id) ? `${resourceOfId(id)} with varying names` : id);
}

function totalsOf(counts: ReadonlyMap<string, number>, groupOf: (id: string) => string): ReadonlyMap<string, number> {
  const totals = new Map<string, number>();
  for (const [id, count] of counts) totals.set(groupOf(id), (totals.get(groupOf(id)) ?? 0) + count);
  return totals;
}

function times(count: number): string {
  return ["never", "once", "twice"][count] ?? `${count} times`;
}

function describeCount(group: string, count: number, min: number, max: number, theirs: string): string {
  if (count === 0 && max === 1) return `${group} is missing`;
  if (count === 1 && max === 0) return `${group} exists, but not ${theirs}`;
  return `there ${count === 1 ? "is" : "are"} ${count} of ${group}, but ${min === max ? min : `${min} to ${max}`} ${theirs}`;
}

/**
 * Describes the differences between a field and its values in the reference runs. Each text begins with `options.group`.
 *
 * @param atRest the same field in each reference run; undefined where it is absent
 * @param later the values that scheduled work gives the field. They are allowed too, but make it vary only if they are many
 * @param options.hasEntries whether subtrees are compared like objects, and so only with the reference runs that have them. A run
 *   without any server then does not excuse a server that lacks the field `isDeleted`. Items may also be in any order
 */
function differences(
  found: Field,
  atRest: readonly Field[],
  later: readonly Field[],
  path: string,
  options: { readonly group: string; readonly hasEntries: boolean; readonly theirs: string },
): Difference[] {
  const { group, hasEntries, theirs } = options;
  const expected = atRest.some((one) => one !== undefined) || later.length === 0 ? atRest : [...atRest, ...later];
  const insteadOf = (wanted: string) => {
    const given = describeValue(found, path);
    return [
      { found, text: `${group} has ${path} ${withZero(given, wanted)}, but ${withZero(wanted, given)} ${theirs}` },
    ];
  };
  const seen = [...new Set([...atRest, ...later].filter((one) => typeof one === "string"))];
  // Words that are the same in all reference runs are states, such as phases. No other word is as good as they are.
  const isState = typeof found === "string" && new Set(atRest).size === 1 && [found, ...seen].every(isWord);
  if (isState && seen.length > 0 && !seen.includes(found))
    return insteadOf(describeValue(atRest[0] ?? seen.at(-1), path));
  const isChanging = seen.length > 2;
  if (typeof found !== "object" && (later.includes(found) || (isChanging && found !== undefined))) return [];
  if (path === `status.${OLD_GENERATION}`) {
    const isBehind = typeof found === "string" && expected.every((one) => one === undefined);
    return isBehind ? [{ found, text: `${group}: status.observedGeneration is ${JSON.parse(found)}` }] : [];
  }
  const trees = expected.filter((one) => typeof one === "object");
  const values = new Set(expected.filter((one) => typeof one === "string"));
  const mayBeAbsent = expected.includes(undefined);
  // An operator may add a condition only when it first becomes true, so an absent condition equals a false one.
  const isFalseCondition = path.startsWith(`${CONDITIONS}.`) && values.has('"False"');
  if (found === undefined && (mayBeAbsent || isFalseCondition)) return [];
  if (typeof found === "string" && (values.has(found) || values.size > 1 || (values.size === 1 && mayBeAbsent)))
    return [];
  if (typeof found === "string" || (values.size > 0 && trees.length === 0)) {
    const first = expected.find((one) => one !== undefined);
    return insteadOf(values.size > 1 ? "a value" : describeValue(first, path));
  }
  const isFilled = (field: Field) => typeof field === "object" && field.size > 0;
  const filled = hasEntries && isFilled(found) ? atRest.filter(isFilled) : [];
  // A single run does not show which fields are random.
  const alike = filled.length > 1 ? filled : atRest;
  const known = new Set(trees.flatMap((tree) => [...tree.keys()]));
  // If the references have different keys, such as generated names, allow further keys. Also allow further conditions,
  // because some operators keep a history of them, with the errors that a fault has caused.
  const isOpen = path === CONDITIONS || trees.some(({ size }) => size < known.size);
  const keys = isOpen ? known : new Set([...known, ...(found?.keys() ?? [])]);
  const differencesAt = (key: string, child: Field) =>
    differences(
      child,
      alike.map((one) => childOf(one, key)),
      later.map((one) => childOf(one, key)),
      path === "" || key.startsWith("[") ? path + key : `${path}.${key}`,
      options,
    );
  const inPlace = [...keys].flatMap((key) => differencesAt(key, found?.get(key)));
  if (inPlace.length === 0 || !hasEntries || ![...keys].every((key) => INDEX.test(key))) return inPlace;
  // After a failed call, the operator may add the same items in another order.
  const fits = (item: string, place: string) => differencesAt(place, found?.get(item)).length === 0;
  return hasPerfectMatching([...keys], fits) ? [] : inPlace;
}

/** Whether the keys can be permuted so that each one fits its new place (Kuhn's algorithm). */
function hasPerfectMatching(keys: readonly string[], fits: (key: string, place: string) => boolean): boolean {
  const occupants = new Map(keys.filter((key) => fits(key, key)).map((key) => [key, key]));
  const assign = (key: string, visited: Set<string>): boolean => {
    for (const place of keys) {
      if (visited.has(place) || !fits(key, place)) continue;
      visited.add(place);
      const occupant = occupants.get(place);
      if (occupant !== undefined && !assign(occupant, visited)) continue;
      occupants.set(place, key);
      return true;
    }
    return false;
  };
  return keys.filter((key) => !occupants.has(key)).every((key) => assign(key, new Set()));
}

function isWord(text: string): boolean {
  return WORD.test(text);
}

/** The compared trees lack zeros and `false`, as Go's JSON does. The other value tells which one may have been there. */
function withZero(text: string, other: string): string {
  if (text !== "unset") return text;
  return other === "true" ? "false or unset" : /^-?[\d.]+$/.test(other) ? "0 or unset" : text;
}

function describeValue(content: Content | undefined, path: string): string {
  if (content === undefined) return "unset";
  // Omit the quotes, because reports ignore quoted text when they group violations, and ending in a different phase is
  // a different bug.
  if (typeof content === "string" && path.startsWith("status.") && isWord(content)) return content.slice(1, -1);
  return typeof content === "string" ? truncate(content, VALUE_LENGTH_MAX) : `with ${joinNames([...content.keys()])}`;
}
