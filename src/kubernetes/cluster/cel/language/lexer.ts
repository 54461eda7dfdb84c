/** Splits an expression into tokens (cel-go parser/gen/CEL.g4). */
import { Issue } from "./syntax.ts";

export interface Token {
  readonly kind: "word" | "int" | "uint" | "double" | "string" | "symbol" | "end";
  readonly text: string;
  readonly at: number;
}

const ESCAPE = String.raw`\\(?:[abfnrtv"'\\?\x60]|[xX][\da-fA-F]{2}|u[\da-fA-F]{4}|U[\da-fA-F]{8}|[0-3][0-7]{2})`;
const RAW = String.raw`[rR](?:"""[^]*?"""|'''[^]*?'''|"[^"\n\r]*"|'[^'\n\r]*')`;
const QUOTED = [`"`, `'`].map(
  (quote) => String.raw`${quote}{3}(?:${ESCAPE}|[^\\])*?${quote}{3}|${quote}(?:${ESCAPE}|[^\\${quote}\n\r])*${quote}`,
);
const WHOLE = String.raw`(?:0x[\da-fA-F]+|\d+)`;

const PATTERNS: readonly (readonly [Token["kind"], RegExp])[] = [
  ["string", new RegExp(`[bB]?(?:${RAW}|${QUOTED.join("|")})`, "y")],
  ["word", /[a-zA-Z_]\w*/y],
  ["double", /\d*\.\d+(?:[eE][+-]?\d+)?|\d+[eE][+-]?\d+/y],
  ["uint", new RegExp(`${WHOLE}[uU]`, "y")],
  ["int", new RegExp(WHOLE, "y")],
  ["symbol", /==|!=|<=|>=|&&|\|\||[-+*/%<>!?:.,()[\]{}]/y],
];
const BLANK = /(?:[\t \r\n\f]|\/\/[^\n]*)*/y;

/** Splits the source into tokens. Throws an Issue at text that is not a valid token. */
export function tokensOf(source: string): readonly Token[] {
  const tokens: Token[] = [];
  const matchAt = (pattern: RegExp, at: number) => {
    pattern.lastIndex = at;
    return pattern.exec(source)?.[0];
  };
  const tokenAt = (at: number): Token => {
    for (const [kind, pattern] of PATTERNS) {
      const text = matchAt(pattern, at);
      if (text !== undefined) return { kind, text, at };
    }
    const shown = /^(?:"[^\\\n]*\\?.?|'[^\\\n]*\\?.?|[=&|].?|.)/su.exec(source.slice(at))![0];
    throw new Issue(at, `Syntax error: token recognition error at: '${shown}'`);
  };
  for (let at = matchAt(BLANK, 0)!.length; at < source.length; at += matchAt(BLANK, at)!.length) {
    const token = tokenAt(at);
    tokens.push(token);
    at += token.text.length;
  }
  return [...tokens, { kind: "end", text: "<EOF>", at: source.length }];
}

const CONTROLS: Readonly<Record<string, number>> = { a: 7, b: 8, f: 12, n: 10, r: 13, t: 9, v: 11 };

/** The value of a string or bytes literal (cel-go parser/unescape.go). */
export function unquoted({ text, at }: Token): string | Uint8Array {
  const prefix = /^[bB]?[rR]?/.exec(text)![0].toLowerCase();
  const quoted = text.slice(prefix.length).replace(/\r\n?/g, "\n");
  const quotes = /^("""|''')/.test(quoted) ? 3 : 1;
  const content = quoted.slice(quotes, -quotes);
  const isBytes = prefix.startsWith("b");
  // Parts at odd positions are escapes.
  const parts = prefix.endsWith("r") ? [content] : content.split(new RegExp(`(${ESCAPE})`));
  const codeOf = (sequence: string): number => {
    const letter = sequence[1]!;
    if (/\d/.test(letter)) return Number.parseInt(sequence.slice(1), 8);
    if (!/[xu]/i.test(letter)) return CONTROLS[letter] ?? letter.charCodeAt(0);
    const code = Number.parseInt(sequence.slice(2), 16);
    if (/u/i.test(letter) && isBytes) throw new Issue(at, "unable to unescape string");
    if (code > 0x10ffff || (code >= 0xd800 && code <= 0xdfff)) throw new Issue(at, "invalid unicode code point");
    return code;
  };
  if (!isBytes) return parts.map((part, i) => (i % 2 === 0 ? part : String.fromCodePoint(codeOf(part)))).join("");
  return Uint8Array.from(
    parts.flatMap((part, i) => (i % 2 === 0 ? [...new TextEncoder().encode(part)] : codeOf(part))),
  );
}
