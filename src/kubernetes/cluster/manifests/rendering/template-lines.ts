import { type FieldPath, valueAt } from "../documents.ts";

/** A line of a template that begins with a literal key. */
interface KeyLine {
  readonly line: number;
  /** The column of the key, after the dash of a list item. */
  readonly indent: number;
  readonly startsItem: boolean;
  readonly key: string;
  readonly value: string;
}

/**
 * Returns the line of a Helm template that writes a field. A template is not valid YAML, so the search follows the keys
 * by their indentation. It stops at the last key that the template spells out, such as `resources:` for a block from
 * `toYaml`.
 *
 * @param object the rendered object
 */
export function lineInTemplate(template: string, object: unknown, path: FieldPath): number {
  const documents = documentsOf(template);
  const kind = valueAt(object, "kind");
  const ofKind = documents.find((lines) =>
    lines.some((one) => one.key === "kind" && isTop(one, lines) && one.value === kind),
  );
  let block = ofKind ?? documents[0] ?? [];
  let line = block[0]?.line ?? 1;
  let value = object;
  for (const step of path) {
    value = valueAt(value, step);
    const found = typeof step === "number" ? itemIn(block, step, value) : fieldIn(block, step);
    if (found === null) break;
    ({ line, block } = found);
  }
  return line;
}

function documentsOf(template: string): readonly (readonly KeyLine[])[] {
  const documents: KeyLine[][] = [[]];
  for (const [index, text] of template.split("\n").entries()) {
    if (text.startsWith("---")) documents.push([]);
    const [, lead, key, value = ""] = /^( *(?:- +)?)["']?([\w./-]+)["']?:(?:\s+(.*))?$/.exec(text.trimEnd()) ?? [];
    if (lead === undefined || key === undefined) continue;
    const bare = value.replace(/^(["'])(.*)\1$/, "$2");
    documents.at(-1)!.push({ line: index + 1, indent: lead.length, startsItem: lead.includes("-"), key, value: bare });
  }
  return documents.filter((lines) => lines.length > 0);
}

function isTop({ indent }: KeyLine, block: readonly KeyLine[]): boolean {
  return block.every((other) => other.indent >= indent);
}

interface Found {
  readonly line: number;
  /** The template lines that make up the value of the key or item found. */
  readonly block: readonly KeyLine[];
}

function fieldIn(block: readonly KeyLine[], key: string): Found | null {
  const at = block.findIndex((one) => one.key === key && isTop(one, block));
  if (at < 0) return null;
  const { line, indent } = block[at]!;
  const end = block.findIndex((one, i) => i > at && one.indent <= indent);
  return { line, block: block.slice(at + 1, end < 0 ? undefined : end) };
}

/**
 * Finds the template lines of a list item. Conditions and loops shift the positions of items, so the item is looked up
 * by its name first.
 */
function itemIn(block: readonly KeyLine[], index: number, rendered: unknown): Found | null {
  const starts = block.flatMap((one, i) => (one.startsItem && isTop(one, block) ? [i] : []));
  const items = starts.map((start, i) => block.slice(start, starts[i + 1]));
  const nameOf = (item: readonly KeyLine[]) => item.find((one) => one.key === "name" && isTop(one, item))?.value;
  const name = valueAt(rendered, "name");
  const computed = items.filter((item) => nameOf(item)?.includes("{{") ?? true);
  const item =
    items.find((one) => name !== undefined && nameOf(one) === name) ??
    (computed.length === 1 ? computed[0] : computed.find((one) => one === items[index]));
  return item === undefined ? null : { line: item[0]!.line, block: item };
}
