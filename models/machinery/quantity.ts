import type { Quantity, ResourceList } from "./kinds/index.ts";

const BINARY: Readonly<Record<string, number>> = {
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
  Pi: 2 ** 50,
  Ei: 2 ** 60,
};
const DECIMAL_EXPONENT: Readonly<Record<string, number>> = {
  n: -9,
  u: -6,
  m: -3,
  "": 0,
  k: 3,
  M: 6,
  G: 9,
  T: 12,
  P: 15,
  E: 18,
};

/** The largest value of a quantity with a binary unit. Larger ones are cut off here (quantity.go, maxAllowed). */
const MOST = 2 ** 63;

/**
 * Why a text is not a quantity, in the API's words, or null (apimachinery api/resource, UnmarshalJSON and
 * ParseQuantity). Spaces around it are ignored, and a number without digits is 0.
 */
export function quantityError(quantity: unknown): string | null {
  if (typeof quantity === "number") return Number.isFinite(quantity) ? null : FORMAT_WRONG;
  if (typeof quantity !== "string") return FORMAT_WRONG;
  const match = partsIn(quantity);
  if (match === null) return FORMAT_WRONG;
  return scaleOf(match[4]!) === null ? "unable to parse quantity's suffix" : null;
}

const FORMAT_WRONG = "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";

/** Splits a quantity into sign, digits, decimals and suffix (quantity.go, parseQuantityString). */
function partsIn(quantity: string): RegExpExecArray | null {
  const text = quantity.trim();
  return text === "" ? null : /^([+-]?)([0-9]*)\.?([0-9]*)([eEinumkKMGTP]*[-+]?[0-9]*)$/.exec(text);
}

/** The quantity in whole units, rounded up; 0 if it is not a quantity (Quantity.Value). */
export function value(quantity: Quantity | undefined): number {
  return scaled(quantity, 0);
}

/** The quantity in thousandths, rounded up; 0 if it is not a quantity (Quantity.MilliValue). */
export function milliValue(quantity: Quantity | undefined): number {
  return scaled(quantity, 3);
}

/** Negative, zero or positive, if the first quantity is less than, equal to or greater than the second. */
export function compareQuantities(one: Quantity, two: Quantity): number {
  const milli = milliValue(one) - milliValue(two);
  return milli !== 0 ? milli : scaled(one, 9) - scaled(two, 9);
}

/** The sum, in the notation of the first quantity. */
export function addQuantities(one: Quantity, two: Quantity): Quantity {
  return formatQuantity(milliValue(one) + milliValue(two), hasBinaryUnit(one));
}

/**
 * A resource quantity split into its parts without rounding. Its absolute value is `digits` × 10^`exponent` × `binary`,
 * the factor of a suffix such as `Ki`. The digits have no sign, and no leading zeros before the point.
 */
interface WrittenQuantity {
  readonly isNegative: boolean;
  readonly digits: string;
  readonly exponent: number;
  readonly binary: number;
}

/** Splits a valid quantity into its sign, digits and scale, without any rounding. */
export function writtenQuantity(quantity: string): WrittenQuantity {
  const [, sign, whole = "", fraction = "", suffix = ""] = partsIn(quantity)!;
  const { exponent, binary } = scaleOf(suffix)!;
  const digits = (whole.replace(/^0+/, "") || "0") + fraction;
  return { isNegative: sign === "-", digits, exponent: exponent - fraction.length, binary };
}

function hasBinaryUnit(quantity: Quantity): boolean {
  return typeof quantity === "string" && quantity.endsWith("i");
}

/** Adds two lists resource by resource (component-helpers resource/helpers.go, addResourceList). */
export function addResourceLists(one: ResourceList, two: ResourceList): ResourceList {
  const sum: Record<string, Quantity> = { ...one };
  for (const name of Object.keys(two).sort())
    sum[name] = sum[name] === undefined ? two[name]! : addQuantities(sum[name], two[name]!);
  return sum;
}

/** The suffixes of whole amounts with their factors, largest first. */
const BINARY_UNITS = Object.entries(BINARY).toReversed();
const DECIMAL_UNITS = Object.entries({ E: 1e18, P: 1e15, T: 1e12, G: 1e9, M: 1e6, k: 1e3 });

/** Formats an amount given in thousandths, with the largest binary or decimal unit that needs no fraction. */
export function formatQuantity(milli: number, isBinary: boolean): Quantity {
  if (milli % 1000 !== 0) return `${milli}m`;
  const whole = milli / 1000;
  const units = isBinary ? BINARY_UNITS : DECIMAL_UNITS;
  if (whole !== 0) for (const [suffix, unit] of units) if (whole % unit === 0) return `${whole / unit}${suffix}`;
  return `${whole}`;
}

const NANO = -9;
const INT64_MAX = 2n ** 63n - 1n;

/**
 * A valid quantity as the API writes it: `0.5` is `500m` (quantity.go, ParseQuantity and CanonicalizeBytes).
 *
 * @param finest the power of ten to which it is rounded, away from zero: -3 in lists of resources
 */
export function canonicalQuantity(quantity: Quantity, finest = NANO): string {
  const text = String(quantity).trim();
  const { isNegative, digits, binary, exponent: written } = writtenQuantity(text);
  if (written >= finest && isKept(digits, written, binary)) return text;
  let mantissa = BigInt(digits) * BigInt(binary);
  let exponent = written;
  if (mantissa === 0n) return "0";
  if (exponent < finest) {
    // A larger divisor would give the same result.
    const divisor = 10n ** BigInt(Math.min(finest - exponent, String(mantissa).length));
    mantissa = (mantissa + divisor - 1n) / divisor;
    exponent = finest;
  }
  for (; mantissa % 10n === 0n; mantissa /= 10n) exponent++;
  const minus = isNegative ? "-" : "";
  if (binary > 1 && exponent >= 0 && mantissa * 10n ** BigInt(exponent) >= 1024n)
    return minus + inBinaryUnits(mantissa * 10n ** BigInt(exponent));
  for (; exponent % 3 !== 0; exponent--) mantissa *= 10n;
  if (/[eE][-+]?\d+$/.test(text)) return `${minus}${mantissa}${exponent === 0 ? "" : `e${exponent}`}`;
  const unit = Object.keys(DECIMAL_EXPONENT).find((name) => DECIMAL_EXPONENT[name] === exponent);
  return `${minus}${mantissa}${unit ?? ""}`;
}

/**
 * Whether Go's parser treats a quantity's text as already canonical, and keeps it as written. That includes texts such
 * as `1.500`.
 */
function isKept(digits: string, exponent: number, binary: number): boolean {
  if (binary === 1) return digits.length <= 18 && exponent % 3 === 0 && !digits.endsWith("000") && digits[0] !== "0";
  return exponent === 0 && digits.length <= 14 - (Math.log2(binary) * 3) / 10 && Number(digits) % 8 !== 0;
}

function inBinaryUnits(amount: bigint): string {
  let rest = amount > INT64_MAX ? INT64_MAX : amount;
  let unit = "";
  for (const name of Object.keys(BINARY)) {
    if (rest % 1024n !== 0n) break;
    rest /= 1024n;
    unit = name;
  }
  return `${rest}${unit}`;
}

function scaled(quantity: Quantity | undefined, power: number): number {
  if (typeof quantity === "number" && Number.isInteger(quantity)) return quantity * 10 ** power;
  const match = quantity === undefined ? null : partsIn(String(quantity));
  if (match === null) return 0;
  const [, sign, digits, fraction, suffix] = match;
  const scale = scaleOf(suffix!);
  if (scale === null) return 0;
  const exponent = scale.exponent - fraction!.length + power;
  const whole = Number(`${sign}${digits}${fraction}`) * scale.binary;
  const result = exponent >= 0 ? whole * 10 ** exponent : Math.ceil(whole / 10 ** -exponent);
  if (result === 0) return 0;
  return scale.binary === 1 ? result : Math.min(result, MOST * 10 ** power);
}

function scaleOf(suffix: string): { readonly exponent: number; readonly binary: number } | null {
  if (Object.hasOwn(DECIMAL_EXPONENT, suffix)) return { exponent: DECIMAL_EXPONENT[suffix]!, binary: 1 };
  if (Object.hasOwn(BINARY, suffix)) return { exponent: 0, binary: BINARY[suffix]! };
  return /^[eE][-+]?\d+$/.test(suffix) ? { exponent: Number(suffix.slice(1)), binary: 1 } : null;
}
