/**
 * Returns the interned copy of a string: the single copy that V8 keeps of each property name. V8 compares two interned
 * strings by address, and other strings character by character. Use this for the few names that are compared at every
 * step, such as process ids.
 */
export function interned(text: string): string {
  const holder: Record<string, true> = Object.create(null);
  holder[text] = true;
  return Object.keys(holder)[0]!;
}

/** Returns `count` {@link interned} ids, numbered from 1: `m1`, `m2` and so on for the prefix `m`. */
export function numberedIds(prefix: string, count: number): string[] {
  const ids: string[] = [];
  for (let number = 1; number <= count; number++) ids.push(interned(`${prefix}${number}`));
  return ids;
}
