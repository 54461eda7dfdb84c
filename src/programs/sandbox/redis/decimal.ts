// INCRBYFLOAT counts in C's `long double`, which has a mantissa of 64 bits on x86. So 0.1 + 0.2 is 0.3.
import { divideRounding } from "./printf.ts";

type Fraction = readonly [numerator: bigint, denominator: bigint];

const MANTISSA_BITS = 64;
const DECIMALS = 17;

const bitsOf = (value: bigint) => value.toString(2).length;

/** Rounds a fraction to the nearest `long double`. */
function rounded([numerator, denominator]: Fraction): Fraction {
  const size = numerator < 0n ? -numerator : numerator;
  const scaled = (shift: number): Fraction =>
    shift < 0 ? [size, denominator << BigInt(-shift)] : [size << BigInt(shift), denominator];
  let shift = MANTISSA_BITS - bitsOf(size) + bitsOf(denominator);
  if (bitsOf(scaled(shift)[0] / scaled(shift)[1]) > MANTISSA_BITS) shift--;
  const mantissa = divideRounding(...scaled(shift)) * (numerator < 0n ? -1n : 1n);
  return shift < 0 ? [mantissa << BigInt(-shift), 1n] : [mantissa, 1n << BigInt(shift)];
}

function parse(text: string): Fraction {
  if (Number(text) === 0) return [0n, 1n];
  const [, whole, decimals = "", exponent = "0"] = /^([-+]?\d*)(?:\.(\d*))?(?:e(.*))?$/i.exec(text)!;
  const digits = BigInt(whole + decimals);
  const power = BigInt(exponent) - BigInt(decimals.length);
  return rounded(power < 0n ? [digits, 10n ** -power] : [digits * 10n ** power, 1n]);
}

/** Adds two finite decimal numbers, and formats the sum as Redis does: with 17 decimals, and trailing zeros removed. */
export function addDecimals(first: string, second: string): string {
  const [a, b] = parse(first);
  const [c, d] = parse(second);
  const [numerator, denominator] = rounded([a * d + c * b, b * d]);
  const units = divideRounding((numerator < 0n ? -numerator : numerator) * 10n ** BigInt(DECIMALS), denominator);
  const digits = String(units).padStart(DECIMALS + 1, "0");
  const text = `${digits.slice(0, -DECIMALS)}.${digits.slice(-DECIMALS)}`.replace(/\.?0*$/, "");
  return numerator < 0n && units > 0n ? `-${text}` : text;
}
