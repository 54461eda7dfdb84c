import { printable } from "../../../engine/narration/text.ts";

/** HTML that is inserted as it is. Every other value is escaped. */
export class Markup {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** A value in a template. `null`, `undefined` and `false` insert nothing. */
export type Content = Markup | string | number | null | undefined | false | readonly Content[];

const ENTITIES: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;" };

/**
 * A tagged template for HTML, which escapes the inserted values. A value in an attribute must be inside double quotes.
 */
export function html(strings: TemplateStringsArray, ...values: readonly Content[]): Markup {
  let text = strings[0]!;
  for (let i = 0; i < values.length; i++) text += serialize(values[i]) + strings[i + 1]!;
  return new Markup(text);
}

function serialize(content: Content): string {
  if (content === null || content === undefined || content === false) return "";
  if (content instanceof Markup) return content.text;
  if (typeof content === "number") return String(content);
  if (typeof content !== "string") return content.map(serialize).join("");
  if (/^[\w ./-]*$/.test(content)) return content;
  // Line breaks and tabs are harmless in a page. Other control characters could hide or reorder text.
  return content.replace(/[^\n\t -~]+/g, printable).replace(/[&<>"]/g, (character) => ENTITIES[character]!);
}
