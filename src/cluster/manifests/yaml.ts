import {
  DEFAULT_SCHEMA,
  type EventType,
  type LoadOptions,
  loadAll,
  type Schema,
  type State,
  Type,
  type YAMLException,
} from "js-yaml";

/** How deep mappings and lists may be nested. The deepest manifests in use have fewer than 100 levels. */
export const DEPTH_MAX = 500;
export const TOO_DEEP_MESSAGE = `nested more than ${DEPTH_MAX} levels deep`;

const identity = (data: unknown) => data;
const INTEGER = /^[-+]?(?:0b[01_]+|0o?[0-7_]+|0x[0-9a-fA-F_]+|0|[1-9][0-9_]*)$/;

/** kubectl's parser follows YAML 1.1 in part: `yes` and `off` are booleans, and `0644` is octal. It ignores tags of others. */
const SCHEMA: Schema = DEFAULT_SCHEMA.extend({
  implicit: [
    new Type("tag:yaml.org,2002:bool", {
      kind: "scalar",
      resolve: (text) => /^(?:true|yes|on|false|no|off|True|Yes|On|False|No|Off|TRUE|YES|ON|FALSE|NO|OFF)$/.test(text),
      construct: (text) => /^(?:true|yes|on)$/i.test(text),
    }),
    new Type("tag:yaml.org,2002:int", {
      kind: "scalar",
      resolve: (text) => text !== null && INTEGER.test(text),
      construct: integerOf,
    }),
    // Dates stay text.
    new Type("tag:yaml.org,2002:timestamp", { kind: "scalar", resolve: () => false }),
  ],
  explicit: (["scalar", "sequence", "mapping"] as const).map(
    (kind) => new Type("!", { kind, multi: true, construct: identity }),
  ),
});

function integerOf(text: string): number {
  const plain = text.replaceAll("_", "");
  const sign = plain.startsWith("-") ? -1 : 1;
  const digits = plain.replace(/^[-+]/, "").replace(/^0(?=[0-7])/, "0o");
  return sign * Number(digits);
}

// The types of js-yaml do not have `maxDepth` yet.
const OPTIONS: LoadOptions & { readonly maxDepth: number } = { schema: SCHEMA, maxDepth: DEPTH_MAX };

export interface YamlProblem {
  /** The offset in the text. */
  readonly at: number;
  readonly message: string;
}

/** A part of a document: where it begins, and its own parts. The parts of a mapping are its keys and values in turn. */
export interface YamlNode {
  readonly start: number;
  readonly value: unknown;
  readonly parts: readonly YamlNode[];
}

export interface ParsedYaml {
  readonly values: readonly unknown[];
  /** The syntax error, after which nothing more was read. */
  readonly problem: YamlProblem | null;
  /** Keys that a mapping has more than once. */
  readonly repeated: readonly YamlProblem[];
}

/** Parses documents as kubectl does: the last value of a key counts, and quoted text may go on at any indentation. */
export function parseYaml(text: string): ParsedYaml {
  const strict = parsed(text, { json: false });
  if (strict.problem?.message !== "duplicated mapping key") return { ...strict, repeated: [] };
  return { ...parsed(text, { json: true }), repeated: parseYamlNodes(text).flatMap(repeatedKeys) };
}

/** The parts of the documents, to find out where something is. This takes longer than {@link parseYaml}. */
export function parseYamlNodes(text: string): readonly YamlNode[] {
  const open: { start: number; parts: YamlNode[] }[] = [{ start: 0, parts: [] }];
  const listener = (event: EventType, { position, result }: State) => {
    if (event === "open") {
      open.push({ start: position, parts: [] });
      return;
    }
    const { start, parts } = open.pop()!;
    const [first] = parts;
    // What might have been the key of a mapping is read as a part of itself.
    const isItself = parts.length === 1 && (typeof result !== "object" || result === first!.value);
    const own = isItself ? first!.parts : parts;
    open.at(-1)!.parts.push({ start: beginning(text, start), value: result, parts: own });
  };
  parsed(text, { listener, json: true });
  return open[0]!.parts;
}

function parsed(text: string, options: LoadOptions): Omit<ParsedYaml, "repeated"> {
  const values: unknown[] = [];
  try {
    loadAll(text, (value) => values.push(value), { ...OPTIONS, ...options });
    return { values, problem: null };
  } catch (error) {
    const { reason, mark } = error as YAMLException;
    if (reason === undefined) throw error;
    const message = reason.includes("maxDepth") ? TOO_DEEP_MESSAGE : reason;
    return { values, problem: { at: mark?.position ?? 0, message } };
  }
}

/** The first character of a value from `at` on, after spaces, line breaks and comments. */
function beginning(text: string, at: number): number {
  const space = /(?:\s|(?<=\s)#.*)*/y;
  space.lastIndex = at;
  return at + (space.exec(text)?.[0].length ?? 0);
}

/** Keys that a mapping has more than once, each at the value that counts. */
function repeatedKeys(part: YamlNode): readonly YamlProblem[] {
  const found: YamlProblem[] = [];
  const visit = ({ value, parts }: YamlNode): void => {
    if (typeof value === "object" && value !== null && !Array.isArray(value)) {
      const seen = new Set<string>();
      for (let i = 0; i < parts.length; i += 2) {
        const key = String(parts[i]!.value);
        if (seen.has(key)) found.push({ at: parts[i]!.start, message: `"${key}" is given twice: the last one counts` });
        seen.add(key);
      }
    }
    parts.forEach(visit);
  };
  visit(part);
  return found;
}
