import { parseDocument, visit } from "yaml";

/** No-break and other wide spaces, which YAML and JSON take for letters. */
const ODD_SPACES = /[\u00a0\u2000-\u200a\u202f\u205f\u3000]/g;

const FENCED = /^(\s*)(?:`{3,}|~{3,})[^\n`]*(\n[\s\S]*\n)[^\S\n]*(?:`{3,}|~{3,})\s*$/;

/**
 * YAML or JSON without what old editors, chats and web pages add: CR as the line end, a Markdown fence around all of
 * it, and no-break spaces between values. Every value keeps its line and column.
 */
export function withoutPasteMarks(text: string): string {
  return withPlainSpaces(text.replace(/\r(?!\n)/g, "\n").replace(FENCED, "$1$2"));
}

function withPlainSpaces(text: string): string {
  const plain = text.replace(ODD_SPACES, " ");
  if (plain === text) return text;
  const document = parseDocument(plain);
  if (document.errors.length > 0) return parseDocument(text).errors.length === 0 ? text : plain;
  // Inside a value, they are a part of it.
  let result = "";
  visit(document, {
    Scalar(_, { range }) {
      const [start, end] = range!;
      if (start < result.length) return;
      const value = text
        .slice(start, end)
        .replace(/(?<=\n)[^\S \n][^\S\n]*/g, (indent) => indent.replace(ODD_SPACES, " "));
      result += plain.slice(result.length, start) + value;
    },
  });
  return result + plain.slice(result.length);
}

/** The first line of a malformed text that belongs to another language, and what to do about it; or null. */
export function foreignLineIn(text: string): { readonly line: number; readonly message: string } | null {
  for (const [i, line] of text.split("\n").entries()) {
    if (/^(```|~~~)/.test(line))
      return { line: i + 1, message: "this is a Markdown fence: keep only what is between the fences" };
    if (/^\s*\/[/*](\s|\*|$)/.test(line))
      return { line: i + 1, message: "JSON has no comments, and those of YAML begin with #" };
  }
  return null;
}
