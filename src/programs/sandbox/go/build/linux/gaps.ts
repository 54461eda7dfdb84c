import type { FunctionDeclaration } from "../source.ts";

/**
 * Returns a Go body for a function that cannot be simulated. The body reports an unsupported call, and then returns an
 * error, or panics if the function cannot return one.
 *
 * @param gap a Go expression that reports the unsupported call and evaluates to the error
 */
export function gapBody({ results }: FunctionDeclaration, gap: string): string {
  const [isError, name] = /^(?:(\S+)\s+)?error$/.exec(results.at(-1) ?? "") ?? [];
  if (isError === undefined || name === "_") return `{ panic(${gap}) }`;
  if (name !== undefined) return `{ ${name} = ${gap}; return }`;
  const zeros = results.slice(0, -1).map((type) => `*new(${type.replace(/\s+/g, " ")}), `);
  return `{ return ${zeros.join("")}${gap} }`;
}
