import type { FunctionDeclaration } from "../source.ts";

/**
 * A body for a function that cannot be simulated. It records a gap, and then returns an error, or panics if the
 * function has no way to return one.
 *
 * @param gap an expression that records the gap, and whose value is the error
 */
export function gapBody({ results }: FunctionDeclaration, gap: string): string {
  const [isError, name] = /^(?:(\S+)\s+)?error$/.exec(results.at(-1) ?? "") ?? [];
  if (isError === undefined || name === "_") return `{ panic(${gap}) }`;
  if (name !== undefined) return `{ ${name} = ${gap}; return }`;
  const zeros = results.slice(0, -1).map((type) => `*new(${type.replace(/\s+/g, " ")}), `);
  return `{ return ${zeros.join("")}${gap} }`;
}
