import { type Errors, invalid } from "../fields.ts";
import { dns1035Label } from "../names.ts";
import type { Names } from "./schema.ts";

/** Checks that a value is a DNS-1035 label, and reports all its problems as a single error. */
export function validateLabel(value: string, field: string, errors: Errors): void {
  const problems = dns1035Label(value);
  if (problems.length > 0) errors.push(invalid(field, value, problems.join(",")));
}

export function kindError(kind: string): string | null {
  const errors = dns1035Label(kind.toLowerCase());
  return errors.length === 0 ? null : `may have mixed case, but should otherwise match: ${errors.join(",")}`;
}

/** Validates those names of a custom resource that are set (ValidateCustomResourceDefinitionNames). */
export function validateNames(names: Partial<Names>, path: string, errors: Errors): void {
  for (const name of ["plural", "singular"] as const)
    if (names[name]) validateLabel(names[name], `${path}.${name}`, errors);
  for (const name of ["kind", "listKind"] as const) {
    const error = names[name] ? kindError(names[name]) : null;
    if (error !== null) errors.push(invalid(`${path}.${name}`, names[name], error));
  }
  names.shortNames?.forEach((name, i) => void validateLabel(name, `${path}.shortNames[${i}]`, errors));
  if (names.kind && names.kind === names.listKind)
    errors.push(invalid(`${path}.listKind`, names.listKind, "kind and listKind may not be the same"));
  names.categories?.forEach((name, i) => void validateLabel(name, `${path}.categories[${i}]`, errors));
}
