/** Reads seatrial's own thousand scenarios, bugs and findings with js-yaml, which is several times as fast as yaml. */
import { join, resolve, sep } from "node:path";
import { CORE_SCHEMA, defineScalarTag, load, NOT_RESOLVED } from "js-yaml";
import { PROJECT_ROOT } from "./project.ts";

const LIBRARY = join(PROJECT_ROOT, "scenarios") + sep;

/** The numbers that both parsers read alike. */
const DECIMAL = /^-?(?:0|[1-9]\d*)(?:\.\d+)?$/;
/** Everything that either parser may take for a number. */
const NUMERIC = /^[-+]?(?:0[box][\da-f_]+|[\d_]*\.?[\d_]*(?:e[-+]?\d+)?)$/i;

const SCHEMA = CORE_SCHEMA.withTags(
  defineScalarTag("tag:yaml.org,2002:int", {
    implicit: true,
    resolve: (text) => (isDecimal(text) ? Number(text) : NOT_RESOLVED),
    identify: () => false,
  }),
);

/** Whether a file is in seatrial's own folder `scenarios`. */
export function isInLibrary(file: string): boolean {
  return resolve(file).startsWith(LIBRARY);
}

/** Returns undefined if the text needs the other parser, because it has an error, or a number such as `0644`. */
export function parseLibraryYaml(text: string): unknown {
  try {
    return load(text, { schema: SCHEMA });
  } catch {
    return undefined;
  }
}

function isDecimal(text: string): boolean {
  if (DECIMAL.test(text)) return true;
  if (NUMERIC.test(text)) throw new SyntaxError(`${text} is not a decimal number`);
  return false;
}
