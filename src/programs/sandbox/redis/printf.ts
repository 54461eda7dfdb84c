// Numbers as C's printf writes them. JavaScript rounds ties up and C to even, so this works on exact fractions.

/** The exact value of a finite double without its sign, as a numerator and a denominator. */
function fractionOf(value: number): readonly [bigint, bigint] {
  let whole = Math.abs(value);
  let exponent = 0n;
  for (; !Number.isInteger(whole); exponent++) whole *= 2;
  return [BigInt(whole), 1n << exponent];
}

/** Divides two positive integers and rounds to the nearest integer, with ties going to the even one. */
export function divideRounding(numerator: bigint, denominator: bigint): bigint {
  const quotient = numerator / denominator;
  const twiceLeft = (numerator % denominator) * 2n;
  return twiceLeft > denominator || (twiceLeft === denominator && quotient % 2n === 1n) ? quotient + 1n : quotient;
}

/** The digits of `value` × 10^`shift`, rounded. */
function digitsOf(value: number, shift: number): string {
  const [numerator, denominator] = fractionOf(value);
  const scale = 10n ** BigInt(Math.abs(shift));
  return String(
    shift < 0 ? divideRounding(numerator, denominator * scale) : divideRounding(numerator * scale, denominator),
  );
}

function fixed(value: number, decimals: number): string {
  const digits = digitsOf(value, decimals).padStart(decimals + 1, "0");
  return decimals === 0 ? digits : `${digits.slice(0, -decimals)}.${digits.slice(-decimals)}`;
}

function exponential(value: number, decimals: number): string {
  let exponent = Number(value.toExponential(100).split("e")[1]);
  let digits = digitsOf(value, decimals - exponent).padStart(decimals + 1, "0");
  if (digits.length > decimals + 1) {
    digits = digits.slice(0, -1);
    exponent++;
  }
  const power = `${exponent < 0 ? "-" : "+"}${String(Math.abs(exponent)).padStart(2, "0")}`;
  return `${digits[0]}${decimals === 0 ? "" : "."}${digits.slice(1)}e${power}`;
}

function general(value: number, significant: number): string {
  const text = exponential(value, significant - 1);
  const exponent = Number(text.split("e")[1]);
  const chosen = exponent < -4 || exponent >= significant ? text : fixed(value, significant - 1 - exponent);
  return chosen.replace(/(?:\.0*|(\.\d*?)0+)(?=e|$)/, "$1");
}

/** Formats a number as C's `%e`, `%f` or `%g` does with the given precision. */
function formatFloat(value: number, style: string, precision: number): string {
  if (Number.isNaN(value)) return "nan";
  const sign = value < 0 || Object.is(value, -0) ? "-" : "";
  if (!Number.isFinite(value)) return `${sign}inf`;
  if (style === "g") return sign + general(value, precision || 1);
  return sign + (style === "f" ? fixed : exponential)(value, precision);
}

/** Converts a number to a string as Lua 5.1 does, with `%.14g`. */
export function formatLuaNumber(value: number): string {
  return Number.isInteger(value) && value !== 0 && Math.abs(value) < 1e14 ? String(value) : formatFloat(value, "g", 14);
}

/** C's cast to `long long`. On x86, a value out of range gives the smallest one. */
export function castToInteger(value: number): bigint {
  return Math.abs(value) < 2 ** 63 ? BigInt(Math.trunc(value)) : -(2n ** 63n);
}

/** Reads the next argument of `string.format`, as a number or as a string. */
export interface FormatArguments {
  number(): number;
  text(): string;
}

const RADIX: Readonly<Record<string, number>> = { d: 10, i: 10, u: 10, o: 8, x: 16, X: 16 };
const QUOTED: Readonly<Record<string, string>> = { "\r": "\\r", "\0": "\\000" };

function convert(style: string, flags: string, precision: number | null, next: FormatArguments): string {
  if (style === "s") return next.text().slice(0, precision ?? undefined);
  if (style === "q") return `"${next.text().replace(/["\\\n\r\0]/g, (one) => QUOTED[one] ?? `\\${one}`)}"`;
  if (style === "c") return String.fromCharCode(next.number() & 255);
  if (/^[efg]$/i.test(style) && style !== "F") return formatFloat(next.number(), style.toLowerCase(), precision ?? 6);
  if (RADIX[style] === undefined) throw new Error(`invalid option '%${style}' to 'format'`);
  const given = next.number();
  const value = /[di]/.test(style) ? castToInteger(given) : BigInt.asUintN(64, castToInteger(given));
  const digits = value === 0n && precision === 0 ? "" : (value < 0n ? -value : value).toString(RADIX[style]);
  const prefix = value < 0n ? "-" : flags.includes("#") && value > 0n ? ({ 8: "0", 16: "0x" }[RADIX[style]] ?? "") : "";
  return prefix + digits.padStart(precision ?? 0, "0");
}

/** `string.format` of Lua 5.1. */
export function formatString(template: string, next: FormatArguments): string {
  return template.replace(/%%|%([-+ #0]*)(\d{0,2})(?:\.(\d{0,2}))?(.?)/gs, (all, flags, width, digits, style) => {
    if (all === "%%") return "%";
    const precision = digits === undefined ? null : Number(digits);
    let text = convert(style, flags, precision, next);
    if (/[XEG]/.test(style)) text = text.toUpperCase();
    if (/[diefg]/i.test(style) && !text.startsWith("-")) text = (/\+/.exec(flags) ?? / /.exec(flags) ?? "") + text;
    if (flags.includes("-")) return text.padEnd(Number(width));
    const takesZeros = style in RADIX ? precision === null : /[efg]/i.test(style) && /\d/.test(text);
    if (!flags.includes("0") || !takesZeros) return text.padStart(Number(width));
    const [sign] = /^(0x|[-+ ])?/i.exec(text)!;
    return sign + text.slice(sign.length).padStart(Number(width) - sign.length, "0");
  });
}
