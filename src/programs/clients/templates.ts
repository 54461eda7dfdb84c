import type { HttpRequest } from "../sandbox/node/machine.ts";

/**
 * Returns a request in which each `$(NAME)` is replaced, also in the names of fields.
 *
 * @param values texts that need no escaping in a URL or in JSON
 */
export function fillIn(template: HttpRequest, values: Readonly<Record<string, string>>): HttpRequest {
  const replace = (all: string, name: string) => (Object.hasOwn(values, name) ? values[name]! : all);
  return JSON.parse(JSON.stringify(template).replace(/\$\((\w+)\)/g, replace));
}
