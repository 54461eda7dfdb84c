interface NamedProperty {
  readonly id: string;
  readonly name?: string | undefined;
}

/** Returns the name under which reports show a property of a suite or of its result: the user's own words, or else its id. */
export function propertyNameIn({ properties }: { readonly properties: readonly NamedProperty[] }, id: string): string {
  return properties.find((property) => property.id === id)?.name ?? id;
}

/** Replaces the ids of a suite's named properties in a sentence by their names, in quotation marks. */
export function withPropertyNames(suites: readonly { readonly properties: readonly NamedProperty[] }[], text: string) {
  const names = new Map(suites.flatMap(({ properties }) => properties.map(({ id, name }) => [id, name])));
  return text.replace(/[\p{L}\p{M}\p{N}_/-]+/gu, (word) => {
    const name = names.get(word);
    return name === undefined || name === word ? word : `"${name}"`;
  });
}

/** Names a violated property in a line of progress, such as `"one leader" in run 3: a and b lead`. */
export function describeViolation(
  suite: { readonly properties: readonly NamedProperty[] },
  { property, explanation }: { readonly property: string; readonly explanation: string },
  where?: string,
): string {
  const name = propertyNameIn(suite, property);
  const reason = withoutName(explanation, name);
  return `"${name}"${where === undefined ? "" : ` in ${where}`}${reason && `: ${reason}`}`;
}

/** Removes the part of an explanation that only repeats the name of its property. The rest may be empty. */
export function withoutName(explanation: string, name: string): string {
  const repetition = `does not hold: ${name}`;
  return explanation.endsWith(repetition) ? explanation.slice(0, -repetition.length).replace(/: $/, "") : explanation;
}
