import { parseDocument, visit } from "yaml";

/** Matches no-break spaces and other Unicode spaces, which YAML and JSON do not treat as whitespace. */
const ODD_SPACES = /[\u00a0\u2000-\u200a\u202f\u205f\u3000]/g;

const FENCED = /^(\s*)(?:`{3,}|~{3,})[^\n`]*(\n[\s\S]*\n)[^\S\n]*(?:`{3,}|~{3,})\s*$/;

/**
 * Removes from YAML or JSON what old editors, chats and web pages add: CR as the line ending, a Markdown fence around
 * the whole text, and no-break spaces between values. Every value keeps its line and column.
 */
export function withoutPasteMarks(text: string): string {
  return withPlainSpaces(text.replace(/\r(?!\n)/g, "\n").replace(FENCED, "$1$2"));
}

function withPlainSpaces(text: string): string {
  const plain = text.replace(ODD_SPACES, " ");
  if (plain === text) return text;
  const document = parseDocument(plain);
  if (document.errors.length > 0) return parseDocument(text).errors.length === 0 ? text : plain;
  // Keep unusual spaces inside a value, because they are part of it.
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

/**
 * Finds the first line of a malformed text that belongs to another language, such as a Markdown fence or a `//`
 * comment, or else the first one whose tab causes errors. Returns its number and some advice, or null.
 */
export function explainSyntaxErrors(text: string): { readonly line: number; readonly message: string } | null {
  for (const [i, line] of text.split("\n").entries()) {
    if (/^(```|~~~)/.test(line))
      return { line: i + 1, message: "this is a Markdown fence: keep only what is between the fences" };
    if (/^\s*\/[/*](\s|\*|$)/.test(line))
      return { line: i + 1, message: "JSON has no comments, and those of YAML begin with #" };
  }
  const index = text.split("\n").findIndex((line) => /^ *\t\s*[^\s#]/.test(line));
  if (index < 0) return null;
  // Tabs are allowed in JSON and within a block of text.
  const spaced = text.replace(/^[ \t]+/gm, (indent) => indent.replaceAll("\t", "  "));
  if (parseDocument(spaced).errors.length >= parseDocument(text).errors.length) return null;
  return { line: index + 1, message: "this line is indented with a tab, but YAML allows only spaces" };
}
