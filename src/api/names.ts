/** A name as a part of an id: `Two-phase commit` becomes `two-phase-commit`. */
export function toKebabCase(name: string): string {
  const id = name
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .replace(/^-|-$/g, "");
  if (id === "")
    throw new Error(`a simulation or property needs a name with letters or digits, not ${JSON.stringify(name)}`);
  return id;
}
