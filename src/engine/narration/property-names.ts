interface NamedProperty {
  readonly id: string;
  readonly name?: string | undefined;
}

/** Returns the name under which reports show a property of a suite or of its result: the user's own words, or else its id. */
export function propertyNameIn({ properties }: { readonly properties: readonly NamedProperty[] }, id: string): string {
  return properties.find((property) => property.id === id)?.name ?? id;
}
