/**
 * Finds a fragment of JavaScript in a source that a formatter has laid out differently. A fragment has no syntax tree,
 * so this compares tokens.
 */

export interface Span {
  readonly start: number;
  readonly end: number;
}

interface Token extends Span {
  readonly text: string;
  /** Whether a formatter may add or remove this token. */
  isOptional: boolean;
}

const TOKEN =
  /(\/\/.*|\/\*[\s\S]*?\*\/)|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`(?:\\[\s\S]|[^`\\])*`|[\p{L}\w$]+|=>|\S/gu;
const CLOSER = /^[)\]}>]$/;

export function withoutComments(code: string): string {
  return code.replace(TOKEN, (text, comment) => (comment === undefined ? text : ""));
}

/**
 * Returns the places of a fragment, ignoring white space, the style of quotes, and optional punctuation. Comments count
 * only if the fragment has one, because it may be all that tells two places apart.
 */
export function findReformatted(source: string, fragment: string): readonly Span[] {
  const hasComments = withoutComments(fragment) !== fragment;
  const tokens = tokensOf(source, hasComments);
  const quoted = tokensOf(fragment, hasComments);
  const separator = /^[,;]$/.exec(quoted.at(-1)?.text ?? "")?.[0];
  const wanted = quoted.filter(({ isOptional }) => !isOptional);
  const places = [...tokens.keys()].filter((i) => !tokens[i]!.isOptional);
  if (wanted.length === 0) return [];
  return places.flatMap((place, at) => {
    if (!wanted.every(({ text }, i) => tokens[places[at + i] ?? -1]?.text === text)) return [];
    let first = place;
    let last = places[at + wanted.length - 1]!;
    const surplus = () => depthOf(tokens.slice(first, last + 1)) - depthOf(quoted);
    while (surplus() > 0 && tokens[last + 1]?.isOptional) last++;
    while (surplus() < 0 && tokens[first - 1]?.isOptional) first--;
    if (surplus() !== 0) return [];
    const next = tokens[last + 1];
    if (separator !== undefined && next !== undefined) {
      const startsStatement = separator === ";" && /\n\s*[\w$]/.test(source.slice(tokens[last]!.end, next.end));
      if (next.text === separator) last++;
      else if (!startsStatement && !(separator === ";" ? /^\}$/ : /^[)\]}]$/).test(next.text)) return [];
    }
    return [{ start: tokens[first]!.start, end: tokens[last]!.end }];
  });
}

function depthOf(tokens: readonly Token[]): number {
  return tokens.reduce((depth, { text }) => depth + Number(text === "(") - Number(text === ")"), 0);
}

function tokensOf(code: string, keepsComments: boolean): readonly Token[] {
  const tokens: Token[] = [];
  for (const { 0: raw, 1: comment, index: start } of code.matchAll(TOKEN)) {
    const text = comment?.replace(/\s+/g, " ").trim() ?? raw.replace(/^'(.*)'$/, '"$1"');
    if (comment === undefined || keepsComments)
      tokens.push({ text, start, end: start + raw.length, isOptional: false });
  }
  const textAt = (i: number) => tokens[i]?.text ?? "";
  const open: number[] = [];
  for (const [i, token] of tokens.entries()) {
    const { text } = token;
    const next = textAt(i + 1);
    token.isOptional =
      text === ";" ||
      (text === "," && (next === "" || CLOSER.test(next))) ||
      (text === "|" && /^[=:]$/.test(textAt(i - 1)));
    if (text === "(") open.push(i);
    const from = text === ")" ? open.pop() : undefined;
    if (from === undefined) continue;
    const wrapsResult = /^(return|=>)$/.test(textAt(from - 1)) && textAt(from + 1) !== "{" && /^[;,)}]?$/.test(next);
    const wrapsParameter = from === i - 2 && next === "=>";
    if (wrapsResult || wrapsParameter) token.isOptional = tokens[from]!.isOptional = true;
  }
  return tokens;
}
