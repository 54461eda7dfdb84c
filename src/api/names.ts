/** A name as a part of an id: `Two-phase commit` becomes `two-phase-commit`. */
export function toKebabCase(name: string): string {
  const text = typeof name === "string" ? name.toLowerCase() : "";
  // Stored files have ids without the other letters of a name that has some ASCII letters or digits.
  const id = /[a-z0-9]/.test(text) ? text.match(/[a-z0-9]+/g) : text.normalize().match(/(?:[\p{L}\p{N}]\p{M}*)+/gu);
  if (id === null)
    throw new Error(`a simulation or property needs a name with letters or digits, not ${JSON.stringify(name)}`);
  return id.join("-");
}

/**
 * Gives each property its id in a suite, and keeps the given id as its name. If names such as `n > 0` and `n < 0` give
 * one id, the later ones get a number.
 */
export function withIdsIn<P extends { readonly id: string }>(suite: string, properties: readonly P[]): P[] {
  const wanted = properties.map(({ id }) => toKebabCase(id));
  const taken = new Set(wanted);
  return properties.map((property, i) => {
    let id = wanted[i]!;
    if (wanted.indexOf(id) < i) for (let n = 2; taken.has(id); n++) id = `${wanted[i]}-${n}`;
    taken.add(id);
    return { name: property.id, ...property, id: `${suite}/${id}` };
  });
}
