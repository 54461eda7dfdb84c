/** Notices that a condition compares a field which the lists in a state or their items do not have, as in `log[i].trem < term`. */
import { GuardedMachine } from "../contract/guard.ts";
import type { AnyCondition, Process } from "./proxies.ts";

/** Matches a field before a comparison, and one at the end of its right side. A test for absence does not count. */
const COMPARED =
  /\.(\w+)(?=\s*(?:[<>]|[=!]=(?!=?\s*(?:["']?undefined|void|null|true|false|![01]))))|(?:[=!]==?|(?<!=)[<>]=?)\s*(?:[\w.?]|\[[^\]]*\])+\.(\w+)(?![\w(.[]|\s*\?[?.])/g;

/** These fields are too common to be worth a further call of the condition. */
const COMMON_FIELDS = ["id", "length", "size"];

/** Stands among the names of fields for the operator `in`, which finds the indexes of a list and not its items. */
export const IN_LIST = " in ";

/** Returns the names of the fields that a condition compares, except those that it reads directly from a state. */
export function comparedFieldsOf(condition: object): readonly string[] {
  const source = String(condition);
  const names = [...source.matchAll(COMPARED)].flatMap((match) => {
    const name = match[1] ?? match[2]!;
    return source.endsWith(`state.${name}`, match.index + match[0].length) ? [] : name;
  });
  if (/ in \w+[.[]/.test(source)) names.push(IN_LIST);
  return [...new Set(names)].filter((name) => !COMMON_FIELDS.includes(name));
}

/**
 * Calls a condition on copies of the states, and says for each of the fields that it reads whether any object had it.
 * The copies differ from the states by identity, so the result of the call means nothing.
 */
export function findNestedFields(
  condition: AnyCondition,
  names: readonly string[],
  [processes, ...rest]: readonly unknown[],
): ReadonlyMap<string, boolean> {
  const found = new Map<string, boolean>();
  if (!Array.isArray(processes) || !processes.every(({ machine }) => machine instanceof GuardedMachine)) return found;
  // Only lists and their items count. Any other object may be a table, whose keys come and go.
  const copyOf = (value: unknown, isItem = false): unknown => {
    if (value instanceof Map) return new Map([...value].map(([key, item]) => [key, copyOf(item, true)]));
    if (!Array.isArray(value) && value?.constructor !== Object) return value;
    const isList = Array.isArray(value);
    const copied = new Set<string | symbol>();
    return new Proxy(isList ? [...value] : { ...value }, {
      has(target, name) {
        const isMisused = isList && Number.isNaN(Number(String(name))) && !(name in target);
        if (isMisused && names.includes(IN_LIST)) found.set(IN_LIST, false);
        return name in target;
      },
      get(target, name) {
        if ((isList || isItem) && typeof name === "string" && names.includes(name))
          found.set(name, found.get(name) || name in target);
        if (Object.hasOwn(target, name) && !copied.has(name))
          Reflect.set(target, name, copyOf(Reflect.get(target, name), isList));
        copied.add(name);
        return Reflect.get(target, name);
      },
    });
  };
  try {
    condition(
      processes.map(({ id, host, config, state }: Process) => copyOf({ id, host, config, state })),
      ...rest,
    );
  } catch {
    // The calls with the real states report errors.
  }
  return found;
}
