import { type Errors, invalid } from "../fields.ts";
import { dns1035Label } from "../names.ts";
import type { Names } from "./schema.ts";

/** Checks that a value is a DNS-1035 label, and reports all its problems as a single error. */
export function validateLabel(value: string, field: string, errors: Errors): void {
  const flaws = dns1035Label(value);
  if (flaws.length > 0) errors.push(invalid(field, value, flaws.join(",")));
}

export function kindFlaw(kind: string): string | null {
  const flaws = dns1035Label(kind.toLowerCase());
  return flaws.length === 0 ? null : `may have mixed case, but should otherwise match: ${flaws.join(",")}`;
}

/** Validates those names of a custom resource that are set (ValidateCustomResourceDefinitionNames). */
export function validateNames(names: Partial<Names>, path: string, errors: Errors): void {
  for (const name of ["plural", "singular"] as const)
    if (names[name]) validateLabel(names[name], `${path}.${name}`, errors);
  for (const name of ["kind", "listKind"] as const) {
    const flaw = names[name] ? kindFlaw(names[name]) : null;
    if (flaw !== null) errors.push(invalid(`${path}.${name}`, names[name], flaw));
  }
  names.shortNames?.forEach((name, i) => void validateLabel(name, `${path}.shortNames[${i}]`, errors));
  if (names.kind && names.kind === names.listKind)
    errors.push(invalid(`${path}.listKind`, names.listKind, "kind and listKind may not be the same"));
  names.categories?.forEach((name, i) => void validateLabel(name, `${path}.categories[${i}]`, errors));
}
