/** Quantities, such as `quantity('1.5Gi')` (apiserver cel/library/quantity.go; apimachinery api/resource). */
import { quantityError, writtenQuantity } from "../../../../../models/machinery/quantity.ts";
import { type Overload, overload } from "../language/functions.ts";
import { compare, fail, Opaque } from "../language/values.ts";
import { PARSING } from "./costs.ts";
import { comparisons } from "./semver.ts";

interface Amount {
  /** The amount, in billionths of a unit. */
  readonly nanos: bigint;
  /**
   * Whether Go represents the quantity as a 64-bit integer without a fraction. That is not the case for `1000m`, for
   * example.
   */
  readonly isInteger: boolean;
}

type Quantity = Opaque<Amount>;

const TYPE = "kubernetes.Quantity";
const BILLION = 1_000_000_000n;
const INT_MAX = 2n ** 63n - 1n;
/** The largest decimal exponent that is supported. Larger powers of ten would take too long to compute. */
const EXPONENT_MAX = 10_000;

function quantityOf(nanos: bigint, isInteger: boolean): Quantity {
  const whole = nanos / BILLION;
  return new Opaque(TYPE, { nanos, isInteger: isInteger && whole === BigInt.asIntN(64, whole) }, String(nanos));
}

/**
 * Returns the validation error for the text of a quantity, or null if it is valid. Unlike the API's decoder, this check
 * allows no surrounding whitespace.
 */
function errorOf(text: string): string | null {
  return quantityError(text === text.trim() ? text : "");
}

function parse(text: string): Quantity {
  const error = errorOf(text);
  if (error !== null) return fail(error);
  const { isNegative, digits, exponent, binary } = writtenQuantity(text);
  if (Math.abs(exponent) > EXPONENT_MAX) return fail(`the exponent of the quantity ${text} is too large`);
  const divisor = 10n ** BigInt(Math.max(0, -exponent));
  const exact = BigInt(digits) * BigInt(binary) * BILLION * 10n ** BigInt(Math.max(0, exponent));
  const rounded = (exact + divisor - 1n) / divisor;
  const nanos = binary > 1 && rounded > INT_MAX * BILLION ? INT_MAX * BILLION : rounded;
  const digitsMax = binary === 1 ? 18 : 14 - (Math.log2(binary) * 3) / 10;
  return quantityOf(isNegative ? -nanos : nanos, exponent >= 0 && digits.length <= digitsMax);
}

function adding(name: string, sign: bigint): Overload[] {
  const add = ({ content: one }: Quantity, operand: Quantity | bigint) => {
    const other = typeof operand === "bigint" ? { nanos: operand * BILLION, isInteger: true } : operand.content;
    const isInteger = (one.isInteger || one.nanos === 0n) && (other.isInteger || other.nanos === 0n);
    return quantityOf(one.nanos + sign * other.nanos, isInteger);
  };
  return [TYPE, "int"].map((type) => overload(`${TYPE}.${name}(${type}): ${TYPE}`, add));
}

export function quantities(): Overload[] {
  return [
    overload(`quantity(string): ${TYPE}`, parse, PARSING),
    overload("isQuantity(string): bool", (text: string) => errorOf(text) === null, PARSING),
    overload(`sign(${TYPE}): int`, ({ content }: Quantity) => BigInt(compare(content.nanos, 0n))),
    overload(`${TYPE}.isInteger(): bool`, ({ content }: Quantity) => content.isInteger),
    overload(`${TYPE}.asInteger(): int`, ({ content }: Quantity) =>
      content.isInteger ? content.nanos / BILLION : fail("cannot convert value to integer"),
    ),
    overload(`${TYPE}.asApproximateFloat(): double`, ({ content }: Quantity) => Number(`${content.nanos}e-9`)),
    ...adding("add", 1n),
    ...adding("sub", -1n),
    ...comparisons<Amount>(TYPE, (one, other) => compare(one.nanos, other.nanos)),
  ];
}
