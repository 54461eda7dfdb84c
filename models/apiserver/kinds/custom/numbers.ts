/** Validates numbers against the bounds in a schema (kube-openapi pkg/validation/validate, numberValidator). */
import type { Schema } from "./schema.ts";

interface NumberError {
  /**
   * Whether the error is reported at the number's own field. If false, it is reported for the whole object, as upstream
   * does.
   */
  readonly isOfField: boolean;
  readonly shown: number | string;
  readonly detail: string;
}

/**
 * Returns the validation errors of a number against its schema. `format` is the schema's format, if Kubernetes knows
 * it.
 */
export function numberErrors(schema: Schema, format: string, value: number, path: string): readonly NumberError[] {
  const { type = "", multipleOf, minimum, maximum } = schema;
  const errors: NumberError[] = [];
  const should = (what: string) =>
    errors.push({ isOfField: true, shown: value, detail: `${path} in body should ${what}` });
  const fits = (number: number, name: string) => {
    if (isInRange(type, format, number)) return true;
    const wanted = `${type} ${format === "" ? "(default format)" : `with format ${format}`}`;
    errors.push({ isOfField: false, shown: "", detail: `${name} value must be of type ${wanted} in ${path}` });
    return false;
  };
  // Go compares a whole number with the whole part of a bound, even if the type is `number`.
  const boundOf = (bound: number, name: string) => {
    const isWhole = fits(bound, name) && Number.isInteger(value);
    return isWhole
      ? { limit: Math.trunc(bound), text: String(Math.trunc(bound)) }
      : { limit: bound, text: goFloat(bound) };
  };
  fits(value, "Checked");
  if (multipleOf !== undefined) {
    const { limit, text } = boundOf(multipleOf, "MultipleOf");
    const detail = `factor MultipleOf declared for ${path} must be positive: ${text}`;
    if (limit <= 0) errors.push({ isOfField: true, shown: limit, detail });
    else if (!isMultiple(value, limit)) should(`be a multiple of ${text}`);
  }
  if (minimum !== undefined) {
    const { limit, text } = boundOf(minimum, "Minimum boundary");
    if (schema.exclusiveMinimum === true ? value <= limit : value < limit)
      should(`be greater than ${schema.exclusiveMinimum === true ? "" : "or equal to "}${text}`);
  }
  if (maximum !== undefined) {
    const { limit, text } = boundOf(maximum, "Maximum boundary");
    if (schema.exclusiveMaximum === true ? value >= limit : value > limit)
      should(`be less than ${schema.exclusiveMaximum === true ? "" : "or equal to "}${text}`);
  }
  return errors;
}

function isInRange(type: string, format: string, value: number): boolean {
  if (type !== "integer") return format !== "float" || Number.isFinite(Math.fround(value));
  // JavaScript rounds the largest integer of 64 bits up to 2^63.
  return Number.isInteger(value) && (format === "int32" ? value === (value | 0) : Math.abs(value) <= 2 ** 63);
}

/**
 * Whether `value` is a multiple of `factor`. For fractions, the quotient may be slightly above a whole number, but not
 * below one (swag.IsFloat64AJSONInteger).
 */
function isMultiple(value: number, factor: number): boolean {
  if (Number.isInteger(value) && Number.isInteger(factor)) return value % factor === 0;
  const quotient = factor < 1 ? (1 / factor) * value : value / factor;
  const whole = Math.trunc(quotient);
  if (Math.abs(quotient) > Number.MAX_SAFE_INTEGER) return false;
  return quotient === whole || (whole > 0 && (quotient - whole) / (quotient + whole) < 1e-9);
}

/** The shortest text of a number, as Go's `%v` and `%g` write it: `0.5`, `1e+06`. */
export function goFloat(value: number): string {
  if (!Number.isFinite(value)) return Number.isNaN(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf";
  const [digits, exponent] = value.toExponential().split("e") as [string, string];
  if (Number(exponent) >= -4 && Number(exponent) < 6) return Object.is(value, -0) ? "-0" : String(value);
  return `${digits}e${exponent[0]}${exponent.slice(1).padStart(2, "0")}`;
}
