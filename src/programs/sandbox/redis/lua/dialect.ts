// Redis has Lua 5.1, and fengari is Lua 5.3 with integers of 32 bits. This file closes the gap in numbers and syntax.
import lobject from "fengari/src/lobject.js";
import lstring from "fengari/src/lstring.js";
import lvm from "fengari/src/lvm.js";
import { formatLuaNumber } from "../printf.ts";
import { bytesOf, type State, textOf } from "./stack.ts";

/** A tagged value (`TValue`) of fengari, the Lua interpreter. */
interface Value {
  readonly value: number;
  setfltvalue(value: number): void;
  setsvalue(text: unknown): void;
}

/** Parses a whole string as C's `strtod` does. Returns null if the string is not a number. */
function parseNumber(text: string): number | null {
  const [, sign, digits, word] =
    /^[ \t-\r]*([-+]?)(?:(0x[\da-f]+|(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?)|(inf(?:inity)?|nan))[ \t-\r]*$/i.exec(text) ??
    [];
  if (sign === undefined) return null;
  const value = digits !== undefined ? Number(digits) : /^nan/i.test(word!) ? Number.NaN : Number.POSITIVE_INFINITY;
  return sign === "-" ? -value : value;
}

/**
 * Makes every number a double. fengari has no setting for that, so this replaces some of its internal functions. The
 * simulator's Redis has a copy of fengari to itself.
 */
export function useDoubles(): void {
  const { prototype } = lobject.TValue;
  const { ttisinteger } = prototype;
  const never = () => false;
  prototype.ttisinteger = never;
  // Only error messages still have integers, for the numbers of lines and arguments.
  for (const name of ["luaO_pushfstring", "luaO_pushvfstring"]) {
    const format = lobject[name];
    lobject[name] = (...args: unknown[]) => {
      prototype.ttisinteger = ttisinteger;
      try {
        return format(...args);
      } finally {
        prototype.ttisinteger = never;
      }
    };
  }
  prototype.ttisfloat = prototype.ttisnumber;
  lobject.luaO_str2num = (bytes: Uint8Array, into: Value) => {
    const value = parseNumber(textOf(bytes));
    if (value === null) return 0;
    into.setfltvalue(value);
    return bytes.length + 1;
  };
  lobject.luaO_tostring = (state: State, number: Value) =>
    number.setsvalue(lstring.luaS_bless(state, bytesOf(formatLuaNumber(number.value))));
  // Where a library needs an integer, 5.1 cuts the fraction off: `s:sub(1, #s / 2)`.
  lvm.tointeger = (given: Value) => {
    const value: number | false = lvm.tonumber(given);
    return value !== false && Math.max(-(2 ** 31), Math.min(2 ** 31 - 1, value)) | 0;
  };
}

const TOKENS =
  /(?:--)?\[(=*)\[[\s\S]*?\]\1\]|--.*|("(?:\\[\s\S]|[^"\\])*"|'(?:\\[\s\S]|[^'\\])*')|(\/\/|<<|>>|::|[&|]|~(?!=))/g;

/**
 * Translates a Lua 5.1 script so that Lua 5.3 reads it the same way. Escape sequences that 5.1 lacks lose their
 * backslash, and operators that 5.1 lacks become syntax errors.
 */
export function translateSource(source: string): string {
  return source.replace(TOKENS, (all, _level, quoted?: string, operator?: string) => {
    if (operator !== undefined) return "?";
    return quoted?.replace(/\\([\s\S])/g, (escaped, one) => (/[abfnrtv\\"'\d\n\r]/.test(one) ? escaped : one)) ?? all;
  });
}

/** Rewords a Lua 5.3 error message to match Lua 5.1. */
export function translateError(message: string): string {
  return message.replace(
    /(attempt to [a-z ]+?) (an? \w+ value) \(((?:local|global|field|upvalue|method) '.*?')\)/,
    "$1 $3 ($2)",
  );
}
