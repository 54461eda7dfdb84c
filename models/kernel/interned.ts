/**
 * The same text, as the one copy that V8 keeps of each property name. V8 compares two such texts by their addresses, and others
 * by their characters. This is for the few names that are compared at every step, such as the ids of processes.
 */
export function interned(text: string): string {
  const holder: Record<string, true> = Object.create(null);
  holder[text] = true;
  return Object.keys(holder)[0]!;
}

/** `m1`, `m2` and so on, {@link interned}. */
export function numberedIds(prefix: string, count: number): string[] {
  const ids: string[] = [];
  for (let number = 1; number <= count; number++) ids.push(interned(`${prefix}${number}`));
  return ids;
}
