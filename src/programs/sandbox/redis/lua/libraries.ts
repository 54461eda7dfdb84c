// The parts of Lua 5.1's library that count differently in 5.3, and LuaBitOp.
import { divideRounding, formatString } from "../printf.ts";
import { type LuaFunction, numberAt, placesOf, returning, stringAt } from "./stack.ts";

type Library = Readonly<Record<string, LuaFunction>>;

/** Wraps `compute` as a Lua function that takes at least `least` numeric arguments. */
function numeric(least: number, compute: (...numbers: number[]) => number | string | number[]): LuaFunction {
  return returning((state) => {
    const count = Math.max(least, placesOf(state).length);
    return [compute(...Array.from({ length: count }, (_, i) => numberAt(state, i + 1)))].flat();
  });
}

const unary = (compute: (x: number) => number) => numeric(1, (x) => compute(x!));
const fmod = numeric(2, (a, b) => a! % b!);

function frexp(x: number): number[] {
  if (x === 0 || !Number.isFinite(x)) return [x, 0];
  let mantissa = x;
  let exponent = 0;
  for (; Math.abs(mantissa) >= 1; exponent++) mantissa /= 2;
  for (; Math.abs(mantissa) < 0.5; exponent--) mantissa *= 2;
  return [mantissa, exponent];
}

/** The state of `math.random`, which is `lrand48` in Redis. */
let generator = 0n;

export function seedGenerator(seed: number): void {
  generator = (BigInt(seed >>> 0) << 16n) | 0x330en;
}

function random(...bounds: number[]): number {
  generator = BigInt.asUintN(48, generator * 0x5deece66dn + 0xbn);
  const fraction = (Number(generator >> 17n) % (2 ** 31 - 1)) / (2 ** 31 - 1);
  if (bounds.length === 0) return fraction;
  if (bounds.length > 2) throw new Error("wrong number of arguments");
  const low = bounds.length === 1 ? 1 : bounds[0]! | 0;
  const high = bounds.at(-1)! | 0;
  if (low > high) throw new Error(`bad argument #${bounds.length} to 'random' (interval is empty)`);
  return Math.floor(fraction * (high - low + 1)) + low;
}

export const MATH: Library = {
  ...Object.fromEntries(
    (["abs", "ceil", "floor", "log", "log10", "cosh", "sinh", "tanh"] as const).map((name) => [
      name,
      unary(Math[name]),
    ]),
  ),
  fmod,
  mod: fmod,
  atan2: numeric(2, (y, x) => Math.atan2(y!, x!)),
  pow: numeric(2, (a, b) => a! ** b!),
  ldexp: numeric(2, (mantissa, exponent) => mantissa! * 2 ** (exponent! | 0)),
  frexp: numeric(1, (x) => frexp(x!)),
  modf: numeric(1, (x) => [Math.trunc(x!), Math.abs(x!) === Number.POSITIVE_INFINITY ? Math.sign(x!) * 0 : x! % 1]),
  max: numeric(1, (...all) => all.reduce((best, x) => (x > best ? x : best))),
  min: numeric(1, (...all) => all.reduce((best, x) => (x < best ? x : best))),
  random: numeric(0, random),
  randomseed: numeric(1, (seed) => {
    seedGenerator(seed!);
    return [];
  }),
};

/** Converts a number to 32 bits as LuaBitOp does: rounds to the nearest integer, and keeps the low 32 bits. */
function toBits(x: number): number {
  if (!Number.isFinite(x) || Number.isInteger(x)) return x | 0;
  return (Math.sign(x) * Number(divideRounding(BigInt(Math.round(Math.abs(x) * 2 ** 53)), 2n ** 53n))) | 0;
}

const bitwise = (least: number, compute: (...bits: number[]) => number | string) =>
  numeric(least, (...all) => compute(...all.map(toBits)));

export const BIT: Library = {
  tobit: bitwise(1, (x) => x!),
  bnot: bitwise(1, (x) => ~x!),
  band: bitwise(1, (...all) => all.reduce((a, b) => a & b)),
  bor: bitwise(1, (...all) => all.reduce((a, b) => a | b)),
  bxor: bitwise(1, (...all) => all.reduce((a, b) => a ^ b)),
  lshift: bitwise(2, (x, n) => x! << n!),
  rshift: bitwise(2, (x, n) => (x! >>> n!) | 0),
  arshift: bitwise(2, (x, n) => x! >> n!),
  rol: bitwise(2, (x, n) => (x! << n!) | (x! >>> -n!)),
  ror: bitwise(2, (x, n) => (x! >>> n!) | (x! << -n!)),
  bswap: bitwise(1, (x) => (x! >>> 24) | ((x! >> 8) & 0xff00) | ((x! & 0xff00) << 8) | (x! << 24)),
  tohex: bitwise(1, (x, n = 8) => {
    const all = (x! >>> 0).toString(16).padStart(8, "0");
    return (n < 0 ? all.toUpperCase() : all).slice(Math.max(0, 8 - Math.abs(n)));
  }),
};

export const STRING: Library = {
  format: returning((state) => {
    let at = 1;
    return [
      formatString(stringAt(state, 1), { number: () => numberAt(state, ++at), text: () => stringAt(state, ++at) }),
    ];
  }),
};
