/** The project's only reader and writer of Kubernetes objects in YAML. It accepts exactly what kubectl accepts. */
import { EVENT_ID, type Event, getScalarValue, SCALAR_STYLE, type ScalarEvent, YAMLException } from "js-yaml";
import { type ScalarTag, Schema, stringify } from "yaml";
import { invalidBase64Offset } from "../../../../models/machinery/base64.ts";
import { withoutQuotedSource } from "../../../engine/narration/credentials.ts";
import { TOO_DEEP_MESSAGE } from "../../../engine/simulator/nesting.ts";
import { formatFloatKey, resolveScalar } from "./yaml-scalars.ts";
import { YamlSource } from "./yaml-source.ts";

export interface YamlProblem {
  /** The offset in the text. */
  readonly at: number;
  readonly message: string;
}

/**
 * A node of a YAML document, with its start offset and its children. The children of a mapping alternate between keys
 * and values.
 */
export interface YamlNode {
  readonly start: number;
  readonly value: unknown;
  readonly parts: readonly YamlNode[];
}

export interface ParsedYaml {
  /** The documents with their offsets, for finding source positions. */
  readonly nodes: readonly YamlNode[];
  readonly values: readonly unknown[];
  /** The syntax error, after which nothing more was read. */
  readonly problem: YamlProblem | null;
  /** Keys that a mapping has more than once. */
  readonly repeated: readonly RepeatedKey[];
}

interface RepeatedKey extends YamlProblem {
  readonly path: readonly (string | number)[];
}

/**
 * The tags that decide which strings are quoted on output: any string that one of them matches. The first tag covers
 * kubectl's additions to YAML 1.1, such as `0o644`.
 */
const NOT_STRINGS = [
  { tag: "!", default: true, test: { test: resolveScalar } } as unknown as ScalarTag,
  ...new Schema({ schema: "yaml-1.1" }).tags,
];

/** Writes a value so that kubectl, and any reader of YAML 1.1 or 1.2, reads the same value. */
export function stringifyYaml(value: unknown, style: { sortMapEntries?: boolean; indentSeq?: boolean } = {}): string {
  return stringify(value, { compat: NOT_STRINGS, lineWidth: 0, aliasDuplicateObjects: false, ...style });
}

/** Parses documents as kubectl does: the last value of a key counts, and quoted text may go on at any indentation. */
export function parseYaml(text: string): ParsedYaml {
  const source = new YamlSource(text);
  const nodes: YamlNode[] = [];
  const repeated: RepeatedKey[] = [];
  let problem: YamlProblem | null = null;
  try {
    for (const node of new Composer(source, repeated).documents()) nodes.push(node);
  } catch (error) {
    if (error instanceof Refusal) problem = { at: error.at, message: error.message };
    else if (error instanceof YAMLException) {
      const message = error.reason.includes("maxDepth") ? TOO_DEEP_MESSAGE : withoutQuotedSource(error.reason);
      problem = { at: source.originalOffset(error.mark?.position ?? 0), message };
    } else throw error;
  }
  return { nodes, values: nodes.map(({ value }) => value), problem, repeated };
}

/** Valid YAML that kubectl does not accept. */
class Refusal extends Error {
  readonly at: number;

  constructor(at: number, message: string) {
    super(message);
    this.at = at;
  }
}

interface TaggedNode extends YamlNode {
  /** The name of a scalar's tag, such as `float` or `merge`. */
  readonly tag?: string;
}

type NodeEvent = Extract<Event, { anchorStart: number }>;

/** The value of a range that an event does not have. */
const ABSENT = -1;
const STANDARD_TAG = /^!!(\w+)$|^!<tag:yaml\.org,2002:(\w+)>$/;
const BLOCK_HEADER = /(?<=([|>][-+\d]*(?:[ \t]+(?:#.*)?)?\r?\n?))/y;

/** Merges copy keys, so a short text could otherwise fill the memory. */
const MERGED_KEYS_MAX = 10_000;

/**
 * Builds values from js-yaml's events by the rules of go-yaml v2 (decode.go), in a form that JSON can hold: keys must
 * be strings, and numbers must be finite (sigs.k8s.io/yaml, YAMLToJSON).
 */
class Composer {
  readonly #source: YamlSource;
  readonly #events: readonly Event[];
  readonly #repeated: RepeatedKey[];
  readonly #anchors = new Map<string, TaggedNode>();
  readonly #path: (string | number)[] = [];
  #next = 0;
  /** The offset of the latest node, which an empty scalar shares. */
  #start = 0;
  #mergedKeys = 0;

  /** @param repeated receives the keys that a mapping has more than once */
  constructor(source: YamlSource, repeated: RepeatedKey[]) {
    this.#source = source;
    this.#events = source.parse();
    this.#repeated = repeated;
  }

  *documents(): Iterable<YamlNode> {
    while (this.#events[this.#next++]?.type === EVENT_ID.DOCUMENT) {
      this.#anchors.clear();
      while (this.#hasPart()) yield this.#value();
    }
  }

  /** Whether the open document or collection has another node. If it has none, it is closed. */
  #hasPart(): boolean {
    if (this.#events[this.#next]!.type !== EVENT_ID.POP) return true;
    this.#next++;
    return false;
  }

  #value(): TaggedNode {
    const node = this.#node();
    const { start, value } = node;
    if (typeof value === "number" && !Number.isFinite(value))
      throw new Refusal(start, `JSON has no number ${formatFloatKey(value)}: put it in quotes if it is a string`);
    return node;
  }

  #valueAt(key: string | number): TaggedNode {
    this.#path.push(key);
    const node = this.#value();
    this.#path.pop();
    return node;
  }

  #node(): TaggedNode {
    const event = this.#events[this.#next++] as NodeEvent;
    const { text } = this.#source;
    const offset = startOf(event, text);
    if (offset !== ABSENT) this.#start = this.#source.originalOffset(offset);
    const start = this.#start;
    const anchor = event.anchorStart === ABSENT ? null : text.slice(event.anchorStart, event.anchorEnd);
    const anchored = (node: TaggedNode) => {
      if (anchor !== null) this.#anchors.set(anchor, node);
      return node;
    };
    if (event.type === EVENT_ID.SCALAR) return anchored({ start, parts: [], ...scalarOf(event, text, start) });
    if (event.type === EVENT_ID.ALIAS) {
      const target = this.#anchors.get(anchor!);
      if (target === undefined) throw new Refusal(start, withoutQuotedSource(`unidentified alias "${anchor}"`));
      return { ...target, start, parts: [] };
    }
    const parts: YamlNode[] = [];
    const value = event.type === EVENT_ID.SEQUENCE ? [] : {};
    const node = anchored({ start, value, parts });
    if (Array.isArray(value)) this.#fillSequence(value, parts);
    else this.#fillMapping(value, parts);
    return node;
  }

  #fillSequence(items: unknown[], parts: YamlNode[]): void {
    while (this.#hasPart()) {
      const item = this.#valueAt(items.length);
      parts.push(item);
      items.push(item.value);
    }
  }

  #fillMapping(mapping: object, parts: YamlNode[]): void {
    const seen = new Set<string>();
    while (this.#hasPart()) {
      const { start, value, tag } = this.#node();
      if (typeof value === "object") throw new Refusal(start, "a key must be a string, a number or a boolean");
      const key = tag === "float" ? formatFloatKey(value as number) : String(value);
      if (tag !== "merge") {
        if (seen.has(key)) {
          const message = `"${key}" is given twice: the last one counts`;
          this.#repeated.push({ at: start, path: [...this.#path, key], message });
        }
        seen.add(key);
      }
      const part = this.#valueAt(key);
      parts.push({ start, value: key, parts: [] }, part);
      if (tag === "merge") this.#merge(mapping, part);
      else setField(mapping, key, part.value);
    }
  }

  /** A merge overrides the keys before it, and the first mapping of a list overrides the others. */
  #merge(mapping: object, { start, value }: YamlNode): void {
    for (const one of [value].flat().reverse()) {
      if (typeof one !== "object" || one === null || Array.isArray(one))
        throw new Refusal(start, "only mappings can be merged");
      const fields = Object.entries(one);
      this.#mergedKeys += fields.length + 1;
      if (this.#mergedKeys > MERGED_KEYS_MAX) throw new Refusal(start, `merges copy more than ${MERGED_KEYS_MAX} keys`);
      for (const [key, field] of fields) setField(mapping, key, field);
    }
  }
}

function setField(mapping: object, key: string, value: unknown): void {
  if (key !== "__proto__") (mapping as Record<string, unknown>)[key] = value;
  else Object.defineProperty(mapping, key, { value, writable: true, enumerable: true, configurable: true });
}

/** Returns the offset of a node's first character, which may belong to its anchor, its tag, a quote or a header. */
function startOf(event: NodeEvent, text: string): number {
  const { anchorStart } = event;
  const tagStart = event.type === EVENT_ID.ALIAS ? ABSENT : event.tagStart;
  if (anchorStart !== ABSENT && (tagStart === ABSENT || anchorStart < tagStart)) return anchorStart - 1;
  if (tagStart !== ABSENT || event.type === EVENT_ID.ALIAS) return tagStart;
  if (event.type !== EVENT_ID.SCALAR) return event.start;
  const { style, valueStart } = event;
  if (style === SCALAR_STYLE.PLAIN) return valueStart;
  if (style === SCALAR_STYLE.SINGLE_QUOTED || style === SCALAR_STYLE.DOUBLE_QUOTED) return valueStart - 1;
  BLOCK_HEADER.lastIndex = valueStart;
  return valueStart - (BLOCK_HEADER.exec(text)?.[1]?.length ?? 0);
}

function scalarOf(event: ScalarEvent, source: string, start: number): { tag?: string; value: unknown } {
  const text = getScalarValue(source, event);
  if (event.tagStart === ABSENT) {
    if (event.style !== SCALAR_STYLE.PLAIN) return { value: text };
    return text === "<<" ? { tag: "merge", value: text } : (resolveScalar(text) ?? { value: text });
  }
  const [, short, long] = STANDARD_TAG.exec(source.slice(event.tagStart, event.tagEnd)) ?? [];
  const tag = short ?? long ?? "str";
  const value = taggedValue(tag, text);
  if (value === undefined) throw new Refusal(start, `the value is not a valid !!${tag}`);
  return { tag, value };
}

/** Returns undefined if the text does not fit the tag. Unknown tags are ignored. */
function taggedValue(tag: string, text: string): unknown {
  switch (tag) {
    case "null":
    case "bool":
    case "int":
    case "float": {
      const scalar = resolveScalar(text);
      return scalar?.tag === tag || (scalar?.tag === "int" && tag === "float") ? scalar.value : undefined;
    }
    case "merge":
      return text === "<<" ? text : undefined;
    case "binary":
      return invalidBase64Offset(text) < 0 ? decodeBase64(text) : undefined;
    case "timestamp":
      return /^\d{4}-\d\d?-\d\d?/.test(text) ? text : undefined;
    default:
      return text;
  }
}

const decodeBase64 = (text: string) =>
  new TextDecoder("utf-8", { ignoreBOM: true }).decode(Uint8Array.from(atob(text), (byte) => byte.charCodeAt(0)));
